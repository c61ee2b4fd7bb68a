package io.paceline.gossip.wan.engine;

/** One service of one datacenter, both in lower case. */
record TopicName(String datacenter, String service) {
  /** In place of a service: the topic whose keys are the names of all exported services. */
  static final String DIRECTORY = "*";

  boolean isDirectory() {
    return service.equals(DIRECTORY);
  }
}
