package io.paceline.http.routing;

import io.paceline.catalog.Bytes;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One request, read whole and decoded.
 *
 * @param method in upper case
 * @param path percent-decoded, without the query
 * @param rest what follows the route's prefix in the path; empty for a route without one
 * @param query the parameters; one without {@code =} has the value ""
 * @param body the body, empty if there is none
 * @param caller the client that sent it
 */
public record HttpCall(
    String method,
    String path,
    String rest,
    Map<String, List<String>> query,
    Bytes body,
    HttpCaller caller) {

  public HttpCall {
    query = Collections.unmodifiableMap(new LinkedHashMap<>(query));
  }

  /** A request without headers. */
  public HttpCall(
      String method, String path, String rest, Map<String, List<String>> query, Bytes body) {
    this(method, path, rest, query, body, HttpCaller.anonymous());
  }

  /** The caller's token for Consul. It is never the token that protects this server. */
  public Optional<String> aclToken() {
    return caller.aclToken(parameter("token"));
  }

  HttpCall withRest(String value) {
    return new HttpCall(method, path, value, query, body, caller);
  }

  /** The same request with its body. */
  public HttpCall withBody(Bytes value) {
    return new HttpCall(method, path, rest, query, value, caller);
  }

  /** Whether the parameter is there, with or without a value. */
  public boolean has(String parameter) {
    return query.containsKey(parameter);
  }

  /** The first value of a parameter. */
  public Optional<String> parameter(String name) {
    return parameters(name).stream().findFirst();
  }

  /** All values of a parameter, in the order given. */
  public List<String> parameters(String name) {
    return query.getOrDefault(name, List.of());
  }
}
