package io.paceline.consul.json;

import com.google.gson.annotations.SerializedName;
import java.util.List;

/** A session in a response below {@code /v1/session/}, as far as Paceline reads it. */
public record SessionJson(
    @SerializedName("ID") String id, String name, String node, long createIndex) {
  /**
   * The body of {@code PUT /v1/session/create}.
   *
   * @param ttl a Go duration
   * @param lockDelay a Go duration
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
