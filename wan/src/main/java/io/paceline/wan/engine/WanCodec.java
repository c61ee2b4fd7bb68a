package io.paceline.wan.engine;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.HostAndPort;
import io.paceline.common.validation.Names;
import io.paceline.gossip.wire.MsgpackReader;
import io.paceline.gossip.wire.MsgpackWriter;
import io.paceline.gossip.wire.WireFormatException;
import io.paceline.gossip.wire.WireFormatException.Reason;
import io.paceline.wan.config.WanLimits;
import io.paceline.wan.engine.TopicName.Purpose;
import io.paceline.wan.engine.WanMessage.Gateway;
import io.paceline.wan.engine.WanMessage.Heartbeat;
import io.paceline.wan.engine.WanMessage.Hello;
import io.paceline.wan.engine.WanMessage.Hop;
import io.paceline.wan.engine.WanMessage.OriginState;
import io.paceline.wan.engine.WanMessage.PoolId;
import io.paceline.wan.engine.WanMessage.PoolInfo;
import io.paceline.wan.engine.WanMessage.Refusal;
import io.paceline.wan.engine.WanMessage.Route;
import io.paceline.wan.engine.WanMessage.Subscribe;
import io.paceline.wan.engine.WanMessage.Unavailable;
import io.paceline.wan.engine.WanMessage.Unsubscribe;
import io.paceline.wan.engine.WanMessage.Update;
import io.paceline.wan.engine.WanMessage.Withdrawal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes WAN link messages. A message is a type byte followed by its fields as msgpack
 * values (docs/reference/wire.md). Unknown types and trailing fields are ignored for forward
 * compatibility.
 */
final class WanCodec {
  private static final int HELLO = 1;
  private static final int REFUSAL = 2;
  private static final int HEARTBEAT = 3;
  private static final int ROUTE = 4;
  private static final int SUBSCRIBE = 5;
  private static final int UNSUBSCRIBE = 6;
  private static final int UPDATE = 7;
  private static final int WITHDRAWAL = 8;
  private static final int POOL_ID = 9;
  private static final int UNAVAILABLE = 10;

  // A constant's wire code is its index in the list.
  private static final List<OriginState> STATES =
      List.of(OriginState.CURRENT, OriginState.PARTIAL, OriginState.STALE);
  private static final List<Purpose> PURPOSES = List.of(Purpose.LOOKUP, Purpose.SCAN);
  private static final List<Unavailable.Reason> REASONS =
      List.of(Unavailable.Reason.NOT_YET, Unavailable.Reason.LIMIT);

  private WanCodec() {}

  static Bytes encode(WanMessage message) {
    MsgpackWriter out = new MsgpackWriter();
    if (message instanceof Hello hello) {
      writeHello(out.rawByte(HELLO), hello);
    } else if (message instanceof Refusal refusal) {
      out.rawByte(REFUSAL).string(refusal.reason());
    } else if (message instanceof Heartbeat beat) {
      out.rawByte(HEARTBEAT).bool(beat.ack()).int64(beat.stampNanos());
      writeNanos(out, beat.roundTripNanos());
    } else if (message instanceof Route route) {
      writeRoute(out.rawByte(ROUTE), route);
    } else if (message instanceof Withdrawal withdrawal) {
      writeAge(out.rawByte(WITHDRAWAL).string(withdrawal.datacenter()), withdrawal.ageNanos());
      writePool(out, withdrawal.pool());
    } else if (message instanceof Subscribe request) {
      writeTopic(out.rawByte(SUBSCRIBE), request.topic());
      out.int64(request.serial()).bool(request.fresh()).int64(request.digest());
    } else if (message instanceof Unsubscribe request) {
      writeTopic(out.rawByte(UNSUBSCRIBE), request.topic());
    } else if (message instanceof Unavailable response) {
      writeTopic(out.rawByte(UNAVAILABLE), response.topic());
      out.int64(response.serial()).uint64(REASONS.indexOf(response.reason()));
    } else if (message instanceof PoolId pool) {
      out.rawByte(POOL_ID).int64(pool.id());
    } else {
      writeUpdate(out.rawByte(UPDATE), (Update) message);
    }
    return out.toBytes();
  }

  private static void writeHello(MsgpackWriter out, Hello hello) {
    out.string(hello.name()).int64(hello.nonce()).bool(hello.serving());
    writeRoute(out, hello.self());
    writeNanos(out, hello.policy().staleNanos());
    out.strings(hello.policy().order());
  }

  private static void writeRoute(MsgpackWriter out, Route route) {
    writeHops(out, route.path());
    writeNanos(out, route.roundTripNanos());
    writeNanos(out.uint64(STATES.indexOf(route.state())), route.ageNanos());
    writePool(out, route.pool());
  }

  private static void writePool(MsgpackWriter out, PoolInfo pool) {
    writeGateways(out.int64(pool.id()).uint64(pool.members()), pool.gateways());
    out.bool(pool.alone());
  }

  private static void writeUpdate(MsgpackWriter out, Update update) {
    writeTopic(out, update.topic());
    out.int64(update.serial()).bool(update.whole()).bool(update.more());
    writeAge(out.bool(update.complete()), update.ageNanos());
    out.mapHeader(update.entries().size());
    update.entries().forEach((key, value) -> out.string(key).bytes(value));
    out.strings(update.removed());
  }

  private static void writeGateways(MsgpackWriter out, List<Gateway> gateways) {
    out.arrayHeader(gateways.size());
    gateways.forEach(
        g -> out.arrayHeader(3).int64(g.id()).string(g.name()).string(g.address().toString()));
  }

  private static void writeHops(MsgpackWriter out, List<Hop> hops) {
    out.arrayHeader(hops.size());
    hops.forEach(hop -> out.arrayHeader(2).int64(hop.id()).string(hop.datacenter()));
  }

  private static void writeTopic(MsgpackWriter out, TopicName topic) {
    out.string(topic.datacenter());
    topic.service().ifPresentOrElse(out::string, out::nil);
    out.string(topic.reader()).uint64(PURPOSES.indexOf(topic.purpose()));
  }

  private static void writeAge(MsgpackWriter out, OptionalLong nanos) {
    nanos.ifPresentOrElse(age -> writeNanos(out, age), out::nil);
  }

  private static void writeNanos(MsgpackWriter out, long nanos) {
    out.uint64(Math.max(0, Math.min(nanos, WanLimits.AGE_NANOS)));
  }

  /** Decodes a message. Returns null if its type is unknown. */
  static @Nullable WanMessage decode(Bytes message) throws WireFormatException {
    MsgpackReader in = new MsgpackReader(message.toByteArray());
    return switch (in.rawByte()) {
      case HELLO -> hello(in);
      case REFUSAL -> new Refusal(in.string());
      case HEARTBEAT -> new Heartbeat(in.bool(), in.int64(), nanos(in));
      case ROUTE -> route(in);
      case WITHDRAWAL -> new Withdrawal(lowerCaseName(in), age(in), pool(in));
      case SUBSCRIBE -> new Subscribe(topic(in), in.int64(), in.bool(), in.int64());
      case UNSUBSCRIBE -> new Unsubscribe(topic(in));
      case UNAVAILABLE -> new Unavailable(topic(in), in.int64(), oneOf(in, REASONS));
      case UPDATE ->
          new Update(
              topic(in),
              in.int64(),
              in.bool(),
              in.bool(),
              in.bool(),
              age(in),
              entries(in),
              in.list(WanLimits.PART_BYTES, MsgpackReader::string));
      case POOL_ID -> new PoolId(in.int64());
      default -> null;
    };
  }

  private static Hello hello(MsgpackReader in) throws WireFormatException {
    Hello hello =
        new Hello(
            name(in), in.int64(), in.bool(), route(in), new FailoverPolicy(nanos(in), names(in)));
    require(hello.self().path().size() == 1, "a hello needs a route of one hop");
    return hello;
  }

  private static Route route(MsgpackReader in) throws WireFormatException {
    List<Hop> path = in.list(WanLimits.HOPS, WanCodec::hop);
    require(!path.isEmpty(), "a route needs a hop");
    return new Route(path, nanos(in), oneOf(in, STATES), nanos(in), pool(in));
  }

  private static PoolInfo pool(MsgpackReader in) throws WireFormatException {
    return new PoolInfo(
        in.int64(),
        (int) in.uint(Integer.MAX_VALUE),
        in.list(WanLimits.LISTED_GATEWAYS, WanCodec::gateway),
        in.bool());
  }

  private static List<String> names(MsgpackReader in) throws WireFormatException {
    return in.list(WanLimits.DATACENTERS, WanCodec::lowerCaseName);
  }

  private static Gateway gateway(MsgpackReader in) throws WireFormatException {
    require(in.arrayHeader() == 3, "a gateway needs three parts");
    return new Gateway(in.int64(), name(in), address(in));
  }

  private static HostAndPort address(MsgpackReader in) throws WireFormatException {
    return LanPool.address(in.string())
        .orElseThrow(() -> new WireFormatException(Reason.INVALID_VALUE, "invalid address"));
  }

  private static Hop hop(MsgpackReader in) throws WireFormatException {
    require(in.arrayHeader() == 2, "a hop needs two parts");
    return new Hop(in.int64(), lowerCaseName(in));
  }

  private static TopicName topic(MsgpackReader in) throws WireFormatException {
    return new TopicName(
        lowerCaseName(in),
        in.tryNil() ? Optional.empty() : Optional.of(lowerCaseName(in)),
        lowerCaseName(in),
        oneOf(in, PURPOSES));
  }

  private static Map<String, Bytes> entries(MsgpackReader in) throws WireFormatException {
    Map<String, Bytes> entries = new LinkedHashMap<>();
    for (int left = in.mapHeader(); left > 0; left--) {
      String key = in.string();
      Bytes value = in.bytes();
      require(EntryCodec.size(key, value) <= WanLimits.ENTRY_BYTES, "an entry is too large");
      entries.put(key, value);
    }
    return entries;
  }

  private static <T> T oneOf(MsgpackReader in, List<T> constants) throws WireFormatException {
    return constants.get((int) in.uint(constants.size() - 1));
  }

  private static OptionalLong age(MsgpackReader in) throws WireFormatException {
    return in.tryNil() ? OptionalLong.empty() : OptionalLong.of(nanos(in));
  }

  private static long nanos(MsgpackReader in) throws WireFormatException {
    return in.uint(WanLimits.AGE_NANOS);
  }

  private static String lowerCaseName(MsgpackReader in) throws WireFormatException {
    return Names.lowerCase(name(in));
  }

  private static String name(MsgpackReader in) throws WireFormatException {
    String name = in.string();
    require(Names.isValid(name), "invalid name");
    return name;
  }

  private static void require(boolean valid, String problem) throws WireFormatException {
    if (!valid) {
      throw new WireFormatException(Reason.INVALID_VALUE, problem);
    }
  }
}
