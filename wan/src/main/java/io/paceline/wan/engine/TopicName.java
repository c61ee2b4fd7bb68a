package io.paceline.wan.engine;

import java.util.Optional;

/**
 * One service of one datacenter, as another datacenter may see it. All names are in lower case.
 *
 * @param service the service name, or empty for the <em>directory</em>, the topic that lists the
 *     exported services
 * @param reader the datacenter that imports the topic; a transit gateway keeps a copy for each
 *     reader
 */
record TopicName(String datacenter, Optional<String> service, String reader, Purpose purpose) {
  /** Why a topic is needed, in priority order. Each purpose has its own memory budget. */
  enum Purpose {
    /** Lookups of a service by its name, which failover depends on. */
    LOOKUP,
    /** Reads that span all instances of a datacenter, such as the list of its nodes. */
    SCAN
  }

  static TopicName directory(String datacenter, String reader) {
    return new TopicName(datacenter, Optional.empty(), reader, Purpose.LOOKUP);
  }

  boolean isDirectory() {
    return service.isEmpty();
  }

  /** Describes the topic for the log. All topics of a scan have the same description. */
  String describe() {
    return (purpose == Purpose.SCAN ? "all instances" : service.orElse("the directory"))
        + " of "
        + datacenter;
  }
}
