/** Simulates linked datacenters with the production WAN engine, for fault and scale testing. */
@NullMarked
package io.paceline.simulator.wan;

import org.jspecify.annotations.NullMarked;
