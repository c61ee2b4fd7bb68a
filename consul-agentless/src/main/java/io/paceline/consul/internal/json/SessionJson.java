package io.paceline.consul.internal.json;

import com.google.gson.annotations.SerializedName;
import java.util.List;

/** The session fields that Paceline reads from {@code /v1/session/} responses. */
public record SessionJson(
    @SerializedName("ID") String id,
    String name,
    String node,
    @SerializedName("TTL") String ttl,
    String behavior,
    long createIndex) {
  /**
   * The body of {@code PUT /v1/session/create}.
   *
   * @param ttl the session TTL, as a Go duration
   * @param lockDelay the lock delay, as a Go duration
   */
  public record Create(
      String node,
      String name,
      @SerializedName("TTL") String ttl,
      String behavior,
      String lockDelay,
      List<String> nodeChecks,
      List<String> checks) {}
}
