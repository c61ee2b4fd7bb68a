/**
 * Step-by-step failover tests in virtual time, which inject faults and assert what members see.
 * Intended both for Paceline's protocol tests and for application tests.
 */
@NullMarked
package io.paceline.simulator.scenario;

import org.jspecify.annotations.NullMarked;
