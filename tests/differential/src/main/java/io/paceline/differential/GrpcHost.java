package io.paceline.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.CallOptions;
import io.grpc.EquivalentAddressGroup;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.NameResolver;
import io.grpc.Server;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.paceline.grpc.PacelineNameResolverProvider;
import io.paceline.testing.differential.Backend;
import io.paceline.testing.differential.ClientSettings;
import io.paceline.testing.differential.Deployment;
import io.paceline.testing.differential.HarnessThreads;
import io.paceline.testing.differential.Host;
import io.paceline.testing.differential.Order;
import io.paceline.testing.differential.Side;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * A gRPC channel, with gRPC's {@code round_robin} policy as the baseline. The pool limit caps the
 * number of streams per connection.
 */
public final class GrpcHost implements Host {
  private static final MethodDescriptor<Order, String> GET = method("GET");
  private static final MethodDescriptor<Order, String> POST = method("POST");
  private static final Metadata.Key<String> FILTERED =
      Metadata.Key.of(Order.FILTER_HEADER, Metadata.ASCII_STRING_MARSHALLER);

  private static final Map<String, ?> RETRY_GET =
      Map.of(
          "name", List.of(Map.of("service", "Orders", "method", "GET")),
          "retryPolicy",
              Map.of(
                  "maxAttempts",
                  2.0,
                  "initialBackoff",
                  "0.01s",
                  "maxBackoff",
                  "0.01s",
                  "backoffMultiplier",
                  1.0,
                  "retryableStatusCodes",
                  List.of("UNAVAILABLE")));

  @Override
  // The replacement for nameResolverFactory() would register the resolver JVM-wide.
  @SuppressWarnings("deprecation")
  public Client open(Side side, Deployment deployment) {
    ClientSettings settings = deployment.settings();
    var credentials =
        settings.tls()
            ? TlsChannelCredentials.newBuilder().trustManager(deployment.trust()).build()
            : InsecureChannelCredentials.create();
    NameResolver.Factory resolver =
        side == Side.PLAIN
            ? new FixedAddresses(deployment)
            : new PacelineNameResolverProvider(deployment.catalog());
    ManagedChannelBuilder<?> builder =
        Grpc.newChannelBuilder(
                resolver.getDefaultScheme() + ":///" + Deployment.SERVICE, credentials)
            .nameResolverFactory(resolver)
            .executor(HarnessThreads.CLIENTS)
            .defaultLoadBalancingPolicy(side == Side.PLAIN ? "round_robin" : "paceline");
    if (settings.retries()) {
      builder.defaultServiceConfig(Map.of("methodConfig", List.of(RETRY_GET)));
    }
    if (settings.filter()) {
      Metadata headers = new Metadata();
      headers.put(FILTERED, "yes");
      builder.intercept(MetadataUtils.newAttachHeadersInterceptor(headers));
    }
    ManagedChannel channel = builder.build();
    deployment.closeLater(channel::shutdownNow);
    return order ->
        ClientCalls.blockingUnaryCall(
            channel,
            order.isGet() ? GET : POST,
            CallOptions.DEFAULT.withDeadlineAfter(settings.timeout()),
            order);
  }

  @Override
  public Closeable serve(InetSocketAddress address, Deployment deployment, Backend backend)
      throws IOException {
    var credentials =
        deployment.settings().tls()
            ? TlsServerCredentials.newBuilder()
                .keyManager(deployment.keys().getKeyManagers())
                .build()
            : InsecureServerCredentials.create();
    ServerCallHandler<Order, String> handler =
        (call, headers) ->
            ServerCalls.<Order, String>asyncUnaryCall(
                    (order, response) ->
                        respond(backend, order, headers.containsKey(FILTERED), response))
                .startCall(call, headers);
    Server server =
        NettyServerBuilder.forAddress(address, credentials)
            .executor(HarnessThreads.SERVERS)
            .maxConcurrentCallsPerConnection(deployment.settings().poolLimit())
            .addService(
                ServerServiceDefinition.builder("Orders")
                    .addMethod(GET, handler)
                    .addMethod(POST, handler)
                    .build())
            .build()
            .start();
    return server::shutdownNow;
  }

  /**
   * Responds to a request. A drop is simulated by failing just the stream, because the connection
   * is shared with other requests.
   */
  private static void respond(
      Backend backend, Order order, boolean filtered, StreamObserver<String> response) {
    try {
      String reply = backend.handle(order, filtered);
      if (reply.equals(Backend.REJECT) || reply.equals(Backend.DROP)) {
        response.onError(Status.UNAVAILABLE.withDescription(reply).asException());
      } else {
        response.onNext(reply);
        response.onCompleted();
      }
    } catch (InterruptedException e) {
      response.onError(e);
    }
  }

  private static MethodDescriptor<Order, String> method(String name) {
    var orders =
        new Text<Order>(
            order -> order.path() + " " + order.body(),
            text -> {
              String[] parts = text.split(" ", 2);
              return Order.parse(name, parts[0], parts[1]);
            });
    return MethodDescriptor.newBuilder(orders, new Text<String>(text -> text, text -> text))
        .setType(MethodDescriptor.MethodType.UNARY)
        .setFullMethodName("Orders/" + name)
        .build();
  }

  private record Text<T>(Function<T, String> writer, Function<String, T> reader)
      implements MethodDescriptor.Marshaller<T> {
    @Override
    public InputStream stream(T value) {
      return new ByteArrayInputStream(writer.apply(value).getBytes(UTF_8));
    }

    @Override
    public T parse(InputStream stream) {
      try {
        return reader.apply(new String(stream.readAllBytes(), UTF_8));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static final class FixedAddresses extends NameResolver.Factory {
    private final List<EquivalentAddressGroup> addresses;

    FixedAddresses(Deployment deployment) {
      addresses =
          deployment.instances().stream()
              .map(it -> new InetSocketAddress(it.address().orElseThrow(), it.port()))
              .map(EquivalentAddressGroup::new)
              .toList();
    }

    @Override
    public String getDefaultScheme() {
      return "fixed";
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args args) {
      return new NameResolver() {
        @Override
        public String getServiceAuthority() {
          return Deployment.SERVICE;
        }

        @Override
        public void start(Listener2 listener) {
          listener.onResult(
              ResolutionResult.newBuilder()
                  .setAddressesOrError(StatusOr.fromValue(addresses))
                  .build());
        }

        @Override
        public void shutdown() {}
      };
    }
  }
}
