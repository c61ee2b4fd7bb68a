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
 * Replaces the step in which Quarkus gets a connection for one request. Quarkus has no API for
 * that, so this sets a private field of the request. The application's client is not changed.
 */
final class RequestConnector {
  private final Field clientField;

  /** Fails if this version of Quarkus lacks the field. */
  RequestConnector() {
    try {
      clientField = RestClientRequestContext.class.getDeclaredField("httpClient");
      clientField.setAccessible(true);
    } catch (NoSuchFieldException e) {
      throw new IllegalStateException("paceline-quarkus needs Quarkus 3.33 on a JVM", e);
    }
  }

  /** Makes the request call {@code connect} in place of {@link HttpClient#request}. */
  @SuppressWarnings("unchecked") // the type of that method's handler
  void replace(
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
      clientField.set(request, Proxy.newProxyInstance(types[0].getClassLoader(), types, calls));
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }
}
