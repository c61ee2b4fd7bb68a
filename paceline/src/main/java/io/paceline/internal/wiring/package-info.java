/**
 * Wires the libraries together, and handles shutdown order, persisted names and the {@code consul}
 * service.
 *
 * <p>The numbered rules that comments cite are in {@code docs/specification.md}.
 */
@NullMarked
package io.paceline.internal.wiring;

import org.jspecify.annotations.NullMarked;
