package io.paceline.benchmarks.calls;

/** The systems that are compared, in the order of the columns. */
enum Contestant {
  PACELINE("Paceline"),
  HAZELCAST("Hazelcast"),
  JGROUPS("JGroups"),
  SERF("serf"),
  EUREKA("Eureka"),
  CONSUL("Consul");

  private final String label;

  Contestant(String label) {
    this.label = label;
  }

  String label() {
    return label;
  }
}
