package io.paceline.quarkus;

import io.vertx.core.AsyncResult;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.RequestOptions;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.function.BiConsumer;
import org.jboss.resteasy.reactive.client.impl.RestClientRequestContext;

/**
 * Overrides how Quarkus obtains a connection for a single request. Quarkus has no API for this, so
 * the class sets a private field on the request. The application's client is not modified.
 */
final class RequestConnector {
  private RequestConnector() {}

  /** Makes the request call {@code connect} in place of {@link HttpClient#request}. */
  @SuppressWarnings("unchecked") // the cast matches the signature of HttpClient.request
  static void replace(
      RestClientRequestContext request,
      BiConsumer<RequestOptions, Handler<AsyncResult<HttpClientRequest>>> connect) {
    HttpClient client = request.getHttpClient();
    InvocationHandler calls =
        (proxy, method, arguments) -> {
          if (!method.getName().equals("request")) {
            return method.invoke(client, arguments);
          }
          connect.accept(
              (RequestOptions) arguments[0],
              (Handler<AsyncResult<HttpClientRequest>>) arguments[1]);
          return null;
        };
    Class<?>[] types = {HttpClient.class};
    try {
      // Look up the field lazily, so that other REST clients still work on a Quarkus version that
      // lacks it.
      Field clientField = RestClientRequestContext.class.getDeclaredField("httpClient");
      clientField.setAccessible(true);
      clientField.set(request, Proxy.newProxyInstance(types[0].getClassLoader(), types, calls));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "Paceline's load balancer needs Quarkus 3.33 on a JVM; to use a Stork load balancer,"
              + " set service-discovery.type=paceline and load-balancer.type=least-requests"
              + " under quarkus.stork.SERVICE",
          e);
    }
  }
}
