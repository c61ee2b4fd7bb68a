/** Runs many production engines on one thread, in virtual time and on a virtual network. */
@NullMarked
package io.paceline.simulator;

import org.jspecify.annotations.NullMarked;
