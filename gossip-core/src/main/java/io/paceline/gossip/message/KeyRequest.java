package io.paceline.gossip.message;

import io.paceline.catalog.Bytes;

/**
 * The payload of Serf's internal key queries.
 *
 * @param key the key to operate on, empty when keys are only listed
 */
public record KeyRequest(Bytes key) {}
