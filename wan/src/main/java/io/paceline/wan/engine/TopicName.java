package io.paceline.wan.engine;

import java.util.Optional;

/**
 * Identifies a topic: one datacenter's service, as exported to another datacenter. All names are
 * lowercase.
 *
 * @param service the service name, or empty for the <em>directory</em>, the topic that lists the
 *     exported services
 * @param reader the datacenter that imports the topic; a transit gateway keeps a separate copy for
 *     each reader
 */
record TopicName(String datacenter, Optional<String> service, String reader, Purpose purpose) {
  /** Why a topic is needed, in priority order. Each purpose has its own memory budget. */
  enum Purpose {
    /** Service lookups by name. Failover depends on these. */
    LOOKUP,
    /** Queries that span all instances in a datacenter, such as listing its nodes. */
    SCAN
  }

  static TopicName directory(String datacenter, String reader) {
    return new TopicName(datacenter, Optional.empty(), reader, Purpose.LOOKUP);
  }

  boolean isDirectory() {
    return service.isEmpty();
  }

  /** Returns a description for log messages. All topics in a scan share the same description. */
  String describe() {
    return (purpose == Purpose.SCAN ? "all instances" : service.orElse("the directory"))
        + " of "
        + datacenter;
  }
}
