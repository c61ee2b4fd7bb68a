package io.paceline.spring;

import io.paceline.catalog.balancer.engine.CallAttempt;
import io.paceline.httpclient.attempt.AttemptHttpClient;
import java.net.http.HttpClient;
import java.util.Optional;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.http.client.reactive.ReactorClientHttpConnector;
import org.springframework.util.ReflectionUtils;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.ExchangeFunctions;
import org.springframework.web.reactive.function.client.ExchangeStrategies;

/** Passes a {@link TlsName} to the connector of a {@code WebClient}, for one attempt. */
final class WebClientTls {
  /*
   * A filter gets only the rest of the chain. Each link of it holds a filter and the next link, and
   * the last one holds the connector. This class builds the same chain on a copy of the connector,
   * and changes no object of the application. Wrapping the connector of the builder bean instead
   * would miss each client that sets its own later, which is how a client gets its certificates.
   */

  private WebClientTls() {}

  /** Returns a chain like the given one that sends and verifies the name. */
  static ExchangeFunction named(ExchangeFunction chain, TlsName name, CallAttempt attempt) {
    Class<?> origin = chain.getClass().getNestHost();
    if (origin == ExchangeFilterFunction.class) {
      var filter = PrivateFields.read(chain, ExchangeFilterFunction.class);
      var rest = PrivateFields.read(chain, ExchangeFunction.class);
      if (filter.isPresent() && rest.isPresent()) {
        return filter.get().apply(named(rest.get(), name, attempt));
      }
    } else if (origin == ExchangeFunctions.class) {
      var connector = PrivateFields.read(chain, ClientHttpConnector.class);
      var strategies = PrivateFields.read(chain, ExchangeStrategies.class);
      if (connector.isPresent() && strategies.isPresent()) {
        Optional<ClientHttpConnector> copy = copy(connector.get(), name, attempt);
        if (copy.isPresent()) {
          return ExchangeFunctions.create(copy.get(), strategies.get());
        }
        name.reportUnsupported(connector.get());
        return chain;
      }
    }
    name.reportUnsupported(chain);
    return chain;
  }

  /** A subclass is not copied, because the copy would lack its behaviour. */
  private static Optional<ClientHttpConnector> copy(
      ClientHttpConnector connector, TlsName name, CallAttempt attempt) {
    if (connector.getClass() == ReactorClientHttpConnector.class) {
      return copyReactor((ReactorClientHttpConnector) connector, name);
    }
    return connector.getClass() == JdkClientHttpConnector.class
        ? copyJdk(connector, name, attempt)
        : Optional.empty();
  }

  private static Optional<ClientHttpConnector> copyReactor(
      ReactorClientHttpConnector connector, TlsName name) {
    if (!connector.isRunning()) {
      connector.start(); // creates its client, as its first call would
    }
    return PrivateFields.read(connector, reactor.netty.http.client.HttpClient.class)
        .map(client -> new ReactorClientHttpConnector(ReactorNettyTls.named(client, name)));
  }

  private static Optional<ClientHttpConnector> copyJdk(
      ClientHttpConnector connector, TlsName name, CallAttempt attempt) {
    Optional<ClientHttpConnector> copy =
        PrivateFields.read(connector, HttpClient.class)
            .map(
                client ->
                    new JdkClientHttpConnector(
                        new AttemptHttpClient(client, attempt, name.name())));
    // This copies the settings, such as the read timeout, but not the client, whose field is final.
    copy.ifPresent(it -> ReflectionUtils.shallowCopyFieldState(connector, it));
    return copy;
  }
}
