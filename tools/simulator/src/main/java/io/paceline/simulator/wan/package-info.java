/**
 * Several pools whose members run the production WAN engine: a swarm, its checkers, a large run.
 */
@NullMarked
package io.paceline.simulator.wan;

import org.jspecify.annotations.NullMarked;
