package io.paceline.http.internal.unsupported;

import io.paceline.consul.internal.json.Unsupported.Feature;
import io.paceline.consul.internal.json.UnsupportedFieldException;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpHandler;
import java.util.List;

/** Rejects namespaces and partitions. Ignoring one would read or change the wrong service. */
public final class Tenancy {
  private Tenancy() {}

  /** Returns a handler that accepts only requests for the default namespace and partition. */
  public static HttpHandler guard(HttpHandler handler) {
    return call -> {
      requireDefault(call);
      return handler.handle(call);
    };
  }

  private static void requireDefault(HttpCall call) {
    for (String name : List.of("ns", "partition")) {
      call.parameters(name).forEach(value -> requireDefault(name, value));
    }
    for (String name : List.of("X-Consul-Namespace", "X-Consul-Partition")) {
      call.caller().header(name).ifPresent(value -> requireDefault(name, value));
    }
  }

  private static void requireDefault(String name, String value) {
    if (!value.isEmpty() && !value.equals("default")) {
      throw new UnsupportedFieldException(name, Feature.TENANCY);
    }
  }
}
