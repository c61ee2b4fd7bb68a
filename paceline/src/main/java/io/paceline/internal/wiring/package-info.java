/**
 * Wires the libraries together, and handles shutdown order, persisted names and the {@code consul}
 * service.
 */
@NullMarked
package io.paceline.internal.wiring;

import org.jspecify.annotations.NullMarked;
