package io.paceline.gossip.internal.message;

import io.paceline.common.internal.collect.OrderedMap;
import java.util.Map;

/**
 * A response to Serf's name conflict query, identifying the member that the responder considers the
 * owner of the disputed name. If the responder doesn't know the name, the response is nil on the
 * wire and an empty {@code Optional} in Java.
 *
 * @param name the disputed name
 * @param address the owner's address
 * @param tags the owner's tags
 * @param status Serf's status code: 0 none, 1 alive, 2 leaving, 3 left, 4 failed
 * @param versions the owner's protocol versions
 */
public record ConflictResponse(
    String name, PeerAddress address, Map<String, String> tags, int status, Versions versions) {
  public ConflictResponse {
    tags = OrderedMap.copyOf(tags);
  }
}
