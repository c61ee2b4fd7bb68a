package io.paceline.benchmarks.calls.apps;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.paceline.Paceline;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** A gRPC server for the {@code stock} service with an embedded member. */
public final class GrpcStock {
  static final MethodDescriptor<String, String> RESERVE =
      MethodDescriptor.newBuilder(new Text(), new Text())
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("Stock/Reserve")
          .build();

  private GrpcStock() {}

  /** Starts the server. The arguments are the gRPC port, the gossip port and a seed. */
  public static void main(String[] args) throws IOException, InterruptedException {
    int port = Integer.parseInt(args[0]);
    Server server =
        Grpc.newServerBuilderForPort(port, InsecureServerCredentials.create())
            .addService(service(args[0]))
            .build()
            .start();
    Paceline member =
        Paceline.builder()
            .node("stock-" + port)
            .bind("127.0.0.1:" + args[1])
            .join(args[2])
            .shutdownHook(false)
            .start();
    member.register("stock", port);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(member, server)));
    System.out.println("ready for calls");
    server.awaitTermination();
  }

  private static void stop(Paceline member, Server server) {
    member.close();
    try {
      server.shutdown().awaitTermination();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static ServerServiceDefinition service(String port) {
    return ServerServiceDefinition.builder("Stock")
        .addMethod(
            RESERVE,
            ServerCalls.asyncUnaryCall(
                (request, response) -> {
                  response.onNext(port);
                  response.onCompleted();
                }))
        .build();
  }

  /** Uses strings as messages, so that the build needs no protobuf compiler. */
  private static final class Text implements MethodDescriptor.Marshaller<String> {
    @Override
    public InputStream stream(String text) {
      return new ByteArrayInputStream(text.getBytes(UTF_8));
    }

    @Override
    public String parse(InputStream bytes) {
      try {
        return new String(bytes.readAllBytes(), UTF_8);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
