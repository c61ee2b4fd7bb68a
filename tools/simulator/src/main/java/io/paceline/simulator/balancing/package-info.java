/**
 * Simulates calls to a service in virtual time, to compare Paceline's real chooser with other load
 * balancers in random situations. Start with {@link
 * io.paceline.simulator.balancing.BalancerReport}.
 */
@NullMarked
package io.paceline.simulator.balancing;

import org.jspecify.annotations.NullMarked;
