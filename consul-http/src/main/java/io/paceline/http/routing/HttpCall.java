package io.paceline.http.routing;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.Bytes;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One request, read whole and decoded. */
@AutoValue
public abstract class HttpCall {
  HttpCall() {}

  /** A request of this client. */
  public static HttpCall of(
      String method,
      String path,
      String rest,
      Map<String, List<String>> query,
      Bytes body,
      HttpCaller caller) {
    return new AutoValue_HttpCall(
        method, path, rest, Collections.unmodifiableMap(new LinkedHashMap<>(query)), body, caller);
  }

  /** A request without headers. */
  public static HttpCall of(
      String method, String path, String rest, Map<String, List<String>> query, Bytes body) {
    return of(method, path, rest, query, body, HttpCaller.anonymous());
  }

  /** The method, in upper case. */
  public abstract String method();

  /** The path, percent-decoded and without the query. */
  public abstract String path();

  /** What follows the route's prefix in the path; empty for a route without one. */
  public abstract String rest();

  /** The parameters; one without {@code =} has the value "". */
  public abstract Map<String, List<String>> query();

  /** The body; empty if there is none. */
  public abstract Bytes body();

  /** The client that sent it. */
  public abstract HttpCaller caller();

  /** The caller's token for Consul. It is never the token that protects this server. */
  public Optional<String> aclToken() {
    return caller().aclToken(parameter("token"));
  }

  HttpCall withRest(String value) {
    return of(method(), path(), value, query(), body(), caller());
  }

  /** The same request with its body. */
  public HttpCall withBody(Bytes value) {
    return of(method(), path(), rest(), query(), value, caller());
  }

  /** Whether the parameter is there, with or without a value. */
  public boolean has(String parameter) {
    return query().containsKey(parameter);
  }

  /** The first value of a parameter. */
  public Optional<String> parameter(String name) {
    return parameters(name).stream().findFirst();
  }

  /** All values of a parameter, in the order given. */
  public List<String> parameters(String name) {
    return query().getOrDefault(name, List.of());
  }

  /** Omits the query and the body, which may hold a token. */
  @Override
  public final String toString() {
    return method() + " " + path();
  }
}
