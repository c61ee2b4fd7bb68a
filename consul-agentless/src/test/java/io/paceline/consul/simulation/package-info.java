/**
 * Runs several members with their real engines over the Consul model, injects overlapping faults,
 * and checks the guarantees. Start with {@link io.paceline.consul.simulation.ConsulSimulationTest}.
 */
package io.paceline.consul.simulation;
