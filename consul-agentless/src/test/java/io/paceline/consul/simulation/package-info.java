/**
 * Runs several members with their production engines against the Consul model, injects overlapping
 * faults, and checks the guarantees. Start with {@link
 * io.paceline.consul.simulation.ConsulSimulationTest}.
 */
package io.paceline.consul.simulation;
