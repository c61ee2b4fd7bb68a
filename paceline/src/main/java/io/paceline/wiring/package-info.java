/**
 * What connects the libraries: the order of closing, stored names, and the members as a service.
 */
@NullMarked
package io.paceline.wiring;

import org.jspecify.annotations.NullMarked;
