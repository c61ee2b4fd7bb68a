package io.paceline.simulator;

import io.paceline.gossip.internal.swim.SwimConfig;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Simulation settings, excluding injected faults.
 *
 * @param swim the SWIM configuration used by every node
 * @param network the network conditions, such as latency and loss
 * @param wire whether messages are passed as objects or encoded as bytes
 * @param checks how often the checkers run
 * @param clockDriftPpm the maximum clock drift, in parts per million
 * @param dataDirectories whether nodes persist their catalog epoch across restarts
 * @param trace receives one line per event, or null to disable tracing
 */
public record SimulationOptions(
    SwimConfig swim,
    NetworkOptions network,
    WireMode wire,
    Checks checks,
    int clockDriftPpm,
    boolean dataDirectories,
    @Nullable Consumer<String> trace) {

  /** How messages are represented on the virtual network. */
  public enum WireMode {
    /** Messages are passed as objects, which is fast enough for large runs. */
    RECORDS,
    /** Messages are encoded and decoded with the production codec. */
    BYTES,
    /** Like {@link #BYTES}, with encryption. */
    ENCRYPTED_BYTES
  }

  /** How often the checkers inspect a node. */
  public enum Checks {
    /** After every event. */
    EVENTS,
    /** Once per virtual second, for runs with thousands of nodes. */
    SECONDS,
    /** Checks are disabled, which is useful for measuring their overhead. */
    NONE
  }

  /** Returns options for a lossless datacenter network with memberlist's LAN profile. */
  public static SimulationOptions lan() {
    return new SimulationOptions(
        SwimConfig.lan(), NetworkOptions.calm(), WireMode.RECORDS, Checks.EVENTS, 0, true, null);
  }

  public SimulationOptions withSwim(SwimConfig value) {
    return new SimulationOptions(
        value, network, wire, checks, clockDriftPpm, dataDirectories, trace);
  }

  public SimulationOptions withNetwork(NetworkOptions value) {
    return new SimulationOptions(swim, value, wire, checks, clockDriftPpm, dataDirectories, trace);
  }

  public SimulationOptions withWire(WireMode value) {
    return new SimulationOptions(
        swim, network, value, checks, clockDriftPpm, dataDirectories, trace);
  }

  public SimulationOptions withChecks(Checks value) {
    return new SimulationOptions(swim, network, wire, value, clockDriftPpm, dataDirectories, trace);
  }

  public SimulationOptions withClockDriftPpm(int value) {
    return new SimulationOptions(swim, network, wire, checks, value, dataDirectories, trace);
  }

  public SimulationOptions withDataDirectories(boolean value) {
    return new SimulationOptions(swim, network, wire, checks, clockDriftPpm, value, trace);
  }

  public SimulationOptions withTrace(@Nullable Consumer<String> value) {
    return new SimulationOptions(
        swim, network, wire, checks, clockDriftPpm, dataDirectories, value);
  }
}
