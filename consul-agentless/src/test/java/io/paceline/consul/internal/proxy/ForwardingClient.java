package io.paceline.consul.internal.proxy;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceEntry;
import io.paceline.consul.ConsulException;
import io.paceline.consul.internal.mapping.HealthResponse;
import io.paceline.consul.internal.message.ConsulToken;
import io.paceline.consul.internal.message.RelayedResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A client of Consul's HTTP API, whose requests a simulated process forwards. */
public record ForwardingClient(ConsulProxy proxy, ConsulToken token) {
  public CompletableFuture<RelayedResponse> send(String method, String url, String body) {
    return proxy.send(request(method, url, body), Duration.ZERO);
  }

  /** Sends a blocking query. The URL must already have a parameter. */
  public CompletableFuture<RelayedResponse> watch(String url, RelayedResponse last) {
    return watch(url, last, Duration.ofMinutes(5));
  }

  public CompletableFuture<RelayedResponse> watch(String url, RelayedResponse last, Duration wait) {
    String blocking = url + "&index=" + last.index().orElseThrow();
    return proxy.send(request("GET", blocking, ""), wait);
  }

  /** Does to this token's stored responses what a lack of memory would. */
  public void evictResponses() {
    proxy.records.forget(token.secret());
  }

  private ForwardedRequest request(String method, String url, String body) {
    QueryStringDecoder parts = new QueryStringDecoder("/v1/" + url);
    return ForwardedRequest.of(
        method,
        parts.path(),
        parts.parameters(),
        name -> Optional.empty(),
        token,
        Bytes.utf8(body));
  }

  public static List<ServiceEntry> entries(RelayedResponse response) {
    try {
      return HealthResponse.parse(response.body().utf8());
    } catch (ConsulException e) {
      throw new AssertionError(response.status() + " " + response.body().utf8(), e);
    }
  }

  static List<Integer> ports(RelayedResponse response) {
    return entries(response).stream().map(ServiceEntry::port).toList();
  }
}
