package io.paceline.grpc;

import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.paceline.catalog.balancer.Routing;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** A service that responds with its server's name. It uses strings as messages. */
final class WhoService implements BindableService {
  private static final long DEADLINE_SECONDS = 30;

  static final MethodDescriptor<String, String> WHO =
      MethodDescriptor.<String, String>newBuilder()
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("paceline.test.Who/Ask")
          .setRequestMarshaller(new TextMarshaller())
          .setResponseMarshaller(new TextMarshaller())
          .build();

  private final String name;

  WhoService(String name) {
    this.name = name;
  }

  /** Makes a call and returns the name of the server that answered. */
  static String ask(Channel channel) {
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
    return ClientCalls.blockingUnaryCall(channel, WHO, options, "");
  }

  /** Starts a call with a deadline. */
  static Future<String> ask(Channel channel, Duration deadline) {
    return ask(channel, "", deadline, Routing.DEFAULT);
  }

  static Future<String> ask(Channel channel, String text, Duration deadline, Routing routing) {
    CallOptions options =
        CallOptions.DEFAULT
            .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS)
            .withOption(PacelineNameResolverProvider.ROUTING, routing);
    return ClientCalls.futureUnaryCall(channel.newCall(WHO, options), text);
  }

  /**
   * Returns a builder that uses the {@code paceline} policy, without registering a global resolver.
   */
  @SuppressWarnings("deprecation") // no alternative in the oldest supported gRPC
  static ManagedChannelBuilder<?> channelTo(
      String target, ChannelCredentials credentials, PacelineNameResolverProvider resolver) {
    return Grpc.newChannelBuilder(target, credentials)
        .nameResolverFactory(resolver)
        .defaultLoadBalancingPolicy("paceline");
  }

  @Override
  public ServerServiceDefinition bindService() {
    return ServerServiceDefinition.builder("paceline.test.Who")
        .addMethod(
            WHO,
            ServerCalls.asyncUnaryCall(
                (request, observer) -> {
                  observer.onNext(name);
                  observer.onCompleted();
                }))
        .build();
  }

  private static final class TextMarshaller implements MethodDescriptor.Marshaller<String> {
    @Override
    public InputStream stream(String text) {
      return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String parse(InputStream stream) {
      try {
        return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
