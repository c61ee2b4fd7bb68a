package io.paceline.consul.internal.json;

import com.google.gson.annotations.SerializedName;
import java.util.List;

/** The response of {@code /v1/query/:id/execute} (Consul: {@code PreparedQueryExecuteResponse}). */
public record QueryResultJson(List<HealthEntryJson> nodes, @SerializedName("DNS") DnsOptions dns) {
  /**
   * The DNS settings of a prepared query.
   *
   * @param ttl the TTL as a Go duration, or empty if it is not set
   */
  public record DnsOptions(@SerializedName("TTL") String ttl) {}
}
