package io.paceline.catalog;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The state of a {@link ServiceInstance}. As a record, it cannot omit a field from equality. */
record InstanceFields(
    String service,
    String id,
    Optional<String> node,
    Optional<NodeEntry> externalNode,
    Optional<String> address,
    int port,
    Map<String, TaggedAddress> taggedAddresses,
    Transport transport,
    List<String> tags,
    boolean enableTagOverride,
    TxtAttributes attributes,
    Map<String, String> meta,
    Weights weights,
    Optional<String> zone,
    Optional<Instant> drainingUntil,
    Duration warmUp,
    Optional<Instant> startedAt,
    List<CheckReport> checks) {}
