package io.paceline.benchmarks.calls.apps;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.NameResolverRegistry;
import io.grpc.stub.ClientCalls;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.grpc.PacelineNameResolverProvider;
import io.paceline.httpclient.DiscoveryHttpClient;
import io.paceline.spring.PacelineLifecycle;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ApplicationContext;

/**
 * Runs {@link SpringCaller} on Paceline, and also sends requests through the JDK HTTP client, gRPC
 * and HAProxy.
 */
public final class FourClients {
  private FourClients() {}

  /**
   * Runs the caller. The arguments are Spring properties, including {@code --proxy=PORT} for the
   * HAProxy port.
   */
  public static void main(String[] args) throws Exception {
    ApplicationContext context = SpringApplication.run(SpringCaller.class, args);
    ServiceCatalog catalog = context.getBean(PacelineLifecycle.class).paceline().catalog();
    String proxy = "127.0.0.1:" + context.getEnvironment().getRequiredProperty("proxy");
    CallLoad.runProcess(
        Map.of(
            "Spring", SpringCaller.client(context),
            "JDK", jdk(catalog),
            "gRPC", grpc(catalog),
            "HAProxy", haproxy(URI.create("http://" + proxy + "/").toURL())));
  }

  private static CallLoad.Client jdk(ServiceCatalog catalog) {
    HttpClient client =
        DiscoveryHttpClient.wrap(SpringCaller.httpClient(CallLoad.TIMEOUT).build(), catalog);
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://orders/"))
            .POST(BodyPublishers.noBody())
            .timeout(CallLoad.TIMEOUT)
            .build();
    return ports -> {
      HttpResponse<String> response = client.send(request, BodyHandlers.ofString());
      if (response.statusCode() != 200) {
        throw new IOException("status " + response.statusCode());
      }
      ports.accept(Integer.parseInt(response.body()));
    };
  }

  /** Calls HAProxy with {@code HttpURLConnection}, the client that uses the least CPU. */
  private static CallLoad.Client haproxy(URL url) {
    System.setProperty("sun.net.http.retryPost", "false");
    System.setProperty("http.maxConnections", "100");
    return ports -> {
      HttpURLConnection connection = (HttpURLConnection) url.openConnection();
      connection.setRequestMethod("POST");
      connection.setReadTimeout((int) CallLoad.TIMEOUT.toMillis());
      // getInputStream() throws if the response has an error status.
      try (InputStream body = connection.getInputStream()) {
        ports.accept(Integer.parseInt(new String(body.readAllBytes(), UTF_8)));
      }
    };
  }

  private static CallLoad.Client grpc(ServiceCatalog catalog) {
    NameResolverRegistry.getDefaultRegistry().register(new PacelineNameResolverProvider(catalog));
    Channel channel =
        Grpc.newChannelBuilder("paceline:///stock", InsecureChannelCredentials.create())
            .defaultLoadBalancingPolicy("paceline")
            .build();
    return ports -> {
      var options = CallOptions.DEFAULT.withDeadlineAfter(CallLoad.TIMEOUT.toSeconds(), SECONDS);
      ports.accept(
          Integer.parseInt(ClientCalls.blockingUnaryCall(channel, GrpcStock.RESERVE, options, "")));
    };
  }
}
