package io.paceline.consul.client;

import com.github.benmanes.caffeine.cache.Cache;
import com.google.gson.JsonElement;
import io.paceline.validation.RequiredLibraries;
import org.apache.hc.client5.http.classic.HttpClient;
import org.apache.hc.core5.http.HttpRequest;

/** The libraries that the client of Consul needs. */
final class ConsulLibraries {
  private ConsulLibraries() {}

  static void require() {
    RequiredLibraries.of("the Consul client")
        .require("org.apache.httpcomponents.core5", "httpcore5", () -> HttpRequest.class)
        .require("org.apache.httpcomponents.client5", "httpclient5", () -> HttpClient.class)
        .require("com.google.code.gson", "gson", () -> JsonElement.class)
        .require("com.github.ben-manes.caffeine", "caffeine", () -> Cache.class);
  }
}
