/**
 * Swarm testing: every seed draws its own settings, faults and workload, and all invariants must
 * hold for every seed (Groce et al., "Swarm Testing", ISSTA 2012).
 */
@NullMarked
package io.paceline.simulator.swarm;

import org.jspecify.annotations.NullMarked;
