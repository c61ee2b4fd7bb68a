package io.paceline.consul.json;

import com.google.gson.annotations.SerializedName;
import java.util.List;

/** The response of {@code /v1/query/:id/execute} (Consul: {@code PreparedQueryExecuteResponse}). */
public record QueryResultJson(List<HealthEntryJson> nodes, @SerializedName("DNS") DnsOptions dns) {
  /**
   * The settings of a prepared query for DNS.
   *
   * @param ttl a Go duration, or empty
   */
  public record DnsOptions(@SerializedName("TTL") String ttl) {}
}
