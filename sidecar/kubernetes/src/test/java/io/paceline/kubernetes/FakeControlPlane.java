package io.paceline.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshakerFactory;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.paceline.testing.TestCa;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * An in-memory API server that supports the five requests the agent makes. It lets the default
 * suite run without kube-apiserver installed. Thread-safe.
 */
final class FakeControlPlane implements ControlPlane, AutoCloseable {
  private static final JsonMapper JSON = JsonMapper.shared();

  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final TestCa ca;
  private final Channel listener;
  private final NavigableMap<String, ObjectNode> pods = new TreeMap<>();
  private final Map<String, JsonNode> events = new HashMap<>();
  private final Set<String> nodes = new HashSet<>();
  private final List<Consumer<JsonNode>> watches = new ArrayList<>();

  /** All watch events so far. The list's size serves as the current resource version. */
  private final List<JsonNode> history = new ArrayList<>();

  FakeControlPlane(Path directory) throws IOException {
    ca = new TestCa(directory, "ca");
    TestCa.Issued issued = ca.issue("api");
    SslContext tls =
        SslContextBuilder.forServer(issued.certificate().toFile(), issued.key().toFile()).build();
    listener =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerSocketChannel.class)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel
                        .pipeline()
                        .addLast(tls.newHandler(channel.alloc()), new HttpServerCodec())
                        .addLast(new HttpObjectAggregator(1 << 16), new Requests());
                  }
                })
            .bind("127.0.0.1", 0)
            .syncUninterruptibly()
            .channel();
  }

  @Override
  public int port() {
    return ((InetSocketAddress) listener.localAddress()).getPort();
  }

  @Override
  public Path caFile() {
    return ca.file();
  }

  @Override
  public String token(String account) {
    return account;
  }

  @Override
  public void create(TestPod pod) {
    update(pod.metadata("uid", "uid-of-" + pod.name));
  }

  @Override
  public synchronized void update(TestPod pod) {
    ObjectNode json = (ObjectNode) JSON.readTree(pod.json());
    publish(pods.put(pod.name, json) == null ? "ADDED" : "MODIFIED", json);
  }

  @Override
  public synchronized void delete(TestPod pod, int graceSeconds) {
    if (graceSeconds > 0) {
      update(pod.metadata("deletionTimestamp", Instant.now().plusSeconds(graceSeconds).toString()));
    } else {
      publish("DELETED", Objects.requireNonNull(pods.remove(pod.name)));
    }
  }

  @Override
  public synchronized List<String> events(TestPod pod) {
    return events.values().stream()
        .filter(event -> event.at("/involvedObject/name").asString().equals(pod.name))
        .map(event -> event.path("reason").asString() + ": " + event.path("message").asString())
        .toList();
  }

  @Override
  public synchronized List<String> conditions(TestPod pod) {
    return Objects.requireNonNull(pods.get(pod.name))
        .at("/status/conditions")
        .valueStream()
        .filter(condition -> condition.path("status").asString().equals("True"))
        .map(condition -> condition.path("type").asString())
        .toList();
  }

  @Override
  public synchronized void createNode(String name) {
    nodes.add(name);
  }

  @Override
  public synchronized void deleteNode(String name) {
    nodes.remove(name);
  }

  private void publish(String type, ObjectNode pod) {
    pod.withObject("/metadata").put("resourceVersion", String.valueOf(history.size() + 1));
    JsonNode event = JSON.createObjectNode().put("type", type).set("object", pod.deepCopy());
    history.add(event);
    watches.forEach(watch -> watch.accept(event));
  }

  private synchronized void handle(Channel channel, FullHttpRequest request) {
    QueryStringDecoder uri = new QueryStringDecoder(request.uri());
    String route = request.method() + " " + uri.path();
    String[] path = uri.path().split("/", -1);
    JsonNode body = JSON.readTree(request.content().toString(UTF_8));
    if (!"Bearer agent".equals(request.headers().get("Authorization"))) {
      respond(channel, 403);
    } else if (route.equals("GET /api/v1/pods") && parameter(uri, "watch").equals("true")) {
      new WebSocketServerHandshakerFactory(request.uri(), null, false)
          .newHandshaker(request)
          .handshake(channel, request)
          .addListener(upgraded -> watch(channel, uri));
    } else if (route.equals("GET /api/v1/pods")) {
      respond(channel, 200, list(uri));
    } else if (route.equals("POST /api/v1/namespaces/default/events")) {
      if (events.putIfAbsent(body.at("/metadata/name").asString(), body) == null) {
        respond(channel, 201, body);
      } else {
        respond(channel, 409);
      }
    } else if (route.matches("PATCH /api/v1/namespaces/default/pods/[^/]+/status")) {
      ObjectNode pod = Objects.requireNonNull(pods.get(path[6]));
      pod.withArray("/status/conditions").add(body.at("/status/conditions/0"));
      publish("MODIFIED", pod);
      respond(channel, 200, pod);
    } else if (route.startsWith("GET /api/v1/nodes/")) {
      respond(channel, nodes.contains(path[4]) ? 200 : 404);
    } else {
      respond(channel, 400);
    }
  }

  private JsonNode list(QueryStringDecoder uri) {
    List<ObjectNode> rest =
        pods.tailMap(parameter(uri, "continue")).values().stream()
            .filter(pod -> selects(uri, pod))
            .toList();
    int size = Math.min(rest.size(), Integer.parseInt(parameter(uri, "limit")));
    ObjectNode page = JSON.createObjectNode().put("apiVersion", "v1").put("kind", "PodList");
    page.putArray("items").addAll(rest.subList(0, size));
    page.putObject("metadata")
        .put("resourceVersion", String.valueOf(history.size()))
        .put("continue", size < rest.size() ? rest.get(size).at("/metadata/name").asString() : "");
    return page;
  }

  private synchronized void watch(Channel channel, QueryStringDecoder uri) {
    Consumer<JsonNode> watch =
        event -> {
          if (selects(uri, event.path("object"))) {
            // Always queue the write, so that events from different threads stay in order.
            loop.execute(() -> channel.writeAndFlush(new TextWebSocketFrame(event.toString())));
          }
        };
    history.stream().skip(Long.parseLong(parameter(uri, "resourceVersion"))).forEach(watch);
    watches.add(watch);
    Runnable end = () -> channel.writeAndFlush(new CloseWebSocketFrame());
    loop.schedule(end, Long.parseLong(parameter(uri, "timeoutSeconds")), TimeUnit.SECONDS);
  }

  private static boolean selects(QueryStringDecoder uri, JsonNode pod) {
    String selector = parameter(uri, "fieldSelector");
    return selector.isEmpty()
        || selector.equals("spec.nodeName=" + pod.at("/spec/nodeName").asString());
  }

  private static String parameter(QueryStringDecoder uri, String name) {
    return uri.parameters().getOrDefault(name, List.of("")).get(0);
  }

  private static void respond(Channel channel, int code) {
    respond(
        channel,
        code,
        JSON.valueToTree(Map.of("apiVersion", "v1", "kind", "Status", "code", code)));
  }

  private static void respond(Channel channel, int code, JsonNode body) {
    FullHttpResponse response =
        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(code));
    HttpUtil.setContentLength(
        response, response.content().writeCharSequence(body.toString(), UTF_8));
    channel.writeAndFlush(response);
  }

  @Override
  public void close() {
    loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
  }

  private final class Requests extends SimpleChannelInboundHandler<Object> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, Object message) {
      if (message instanceof FullHttpRequest request) {
        handle(context.channel(), request);
      } else if (message instanceof CloseWebSocketFrame) {
        context.close();
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      if (!(cause instanceof IOException)) { // The tests reset connections on purpose.
        context.fireExceptionCaught(cause);
      }
      context.close();
    }
  }
}
