package io.paceline.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerCredentials;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.paceline.testing.fakes.AdapterContract;
import io.paceline.testing.fakes.InstanceServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;

/**
 * Runs the adapter contract against gRPC. Each host gets its own channel, which uses the host name
 * as its authority.
 */
class GrpcContractTest extends AdapterContract {
  /** Longer than in production, so that a busy machine does not eject a healthy instance. */
  private static final Duration FAILOVER_TIME = Duration.ofSeconds(4);

  private final Map<String, ManagedChannel> channels = new HashMap<>();

  @Override
  protected synchronized Future<String> send(Request request) {
    ManagedChannel channel = channels.computeIfAbsent(request.url(), url -> open(request));
    return WhoService.ask(channel, BODY, request.timeout(), request.routing());
  }

  private ManagedChannel open(Request request) {
    String name = HOSTS.serviceOf(request.host()).orElseThrow();
    String target = "paceline:///" + URLEncoder.encode(name, UTF_8).replace("+", "%20");
    boolean isSecure = request.scheme().equals("https");
    ChannelCredentials credentials =
        isSecure
            ? TlsChannelCredentials.newBuilder().trustManager(trust().getTrustManagers()).build()
            : InsecureChannelCredentials.create();
    var resolver = new PacelineNameResolverProvider(this::chooser, FAILOVER_TIME);
    ManagedChannelBuilder<?> channel = WhoService.channelTo(target, credentials, resolver);
    if (isSecure && !request.host().equals(name)) {
      channel.overrideAuthority(request.host());
    }
    return channel.build();
  }

  @AfterEach
  synchronized void closeChannels() {
    channels.values().forEach(ManagedChannel::shutdownNow);
  }

  @Override
  protected InstanceServer startServer(
      String name, String address, @Nullable KeyManagerFactory keys) throws IOException {
    return new GrpcServer(name, address, keys);
  }

  @Override
  protected void assertKind(Throwable failure, Class<? extends IOException> kind) {
    assertThat(Status.fromThrowable(failure).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    super.assertKind(failure, kind);
  }

  /** Netty omits the SNI name if it has no dot. */
  @Override
  protected boolean sendsServerNamesWithoutDot() {
    return false;
  }

  @Test
  @Override
  @Disabled("a channel goes on over its open connections; see ChooserLoadBalancerTest")
  protected void a_call_fails_with_the_reason_once_the_catalog_is_closed() {}

  private static final class GrpcServer
      implements InstanceServer, ServerCallHandler<String, String> {
    private final String name;
    private final Server server;
    private final int port;
    private final List<String> bodies = new CopyOnWriteArrayList<>();
    private final Map<SocketAddress, List<String>> namesByClient = new ConcurrentHashMap<>();
    private final AtomicInteger open = new AtomicInteger();
    private volatile Consumer<ServerCall<String, String>> script = this::respond;

    GrpcServer(String name, String address, @Nullable KeyManagerFactory keys) throws IOException {
      this.name = name;
      ServerCredentials credentials =
          keys == null
              ? InsecureServerCredentials.create()
              : TlsServerCredentials.newBuilder().keyManager(keys.getKeyManagers()).build();
      server =
          NettyServerBuilder.forAddress(new InetSocketAddress(address, 0), credentials)
              .addService(
                  ServerServiceDefinition.builder("paceline.test.Who")
                      .addMethod(WhoService.WHO, this)
                      .build())
              .build();
      port = server.start().getPort();
    }

    @Override
    public ServerCall.Listener<String> startCall(
        ServerCall<String, String> call, Metadata headers) {
      SSLSession tls = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
      namesByClient.put(
          requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)),
          tls == null ? List.of() : InstanceServer.serverNames(tls));
      open.incrementAndGet();
      call.request(1);
      return new ServerCall.Listener<>() {
        @Override
        public void onMessage(String body) {
          Consumer<ServerCall<String, String>> current = script;
          bodies.add(body);
          current.accept(call);
        }

        @Override
        public void onCancel() {
          open.decrementAndGet();
        }

        @Override
        public void onComplete() {
          open.decrementAndGet();
        }
      };
    }

    private void respond(ServerCall<String, String> call) {
      call.sendHeaders(new Metadata());
      call.sendMessage(name);
      call.close(Status.OK, new Metadata());
    }

    @Override
    public int port() {
      return port;
    }

    @Override
    public List<String> bodies() {
      return List.copyOf(bodies);
    }

    @Override
    public int accepted() {
      return namesByClient.size();
    }

    @Override
    public List<String> serverNames() {
      return namesByClient.values().stream().flatMap(List::stream).toList();
    }

    @Override
    public boolean isAbandoned() {
      return open.get() == 0;
    }

    @Override
    public void freeze() {
      script = call -> {};
    }

    @Override
    public void fail() {
      script = call -> call.close(Status.INTERNAL.withDescription("broken"), new Metadata());
    }

    @Override
    public void recover() {
      script = this::respond;
    }

    @Override
    public void close() {
      server.shutdownNow();
      until(server::isTerminated);
    }
  }
}
