package io.paceline.consul.internal.json;

import java.util.Map;

/** The response of {@code /v1/catalog/node}: a node and its services, keyed by ID. */
public record NodeServicesJson(NodeJson node, Map<String, ServiceJson> services) {}
