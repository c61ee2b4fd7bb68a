package io.paceline.wan.engine;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Suspicion;
import io.paceline.common.hash.StableHash;
import io.paceline.common.validation.Names;
import io.paceline.gossip.replication.RecordCodec;
import io.paceline.gossip.wire.MsgpackReader;
import io.paceline.gossip.wire.MsgpackWriter;
import io.paceline.gossip.wire.WireFormatException;
import io.paceline.gossip.wire.WireFormatException.Reason;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Encodes topic entries as key-value pairs (docs/reference/wire.md). */
final class EntryCodec {
  /** Separates the parts of a key. Names cannot contain control characters. */
  private static final char SEPARATOR = '\n';

  private static final List<Suspicion> SUSPICION_CODES =
      List.of(Suspicion.NONE, Suspicion.SUSPECTED, Suspicion.CONFIRMED);

  /** The combined msgpack header size for a key and its value. */
  private static final int HEADER_BYTES = 6;

  private EntryCodec() {}

  static String key(ServiceEntry entry) {
    return entry.node().name() + SEPARATOR + entry.instance().id();
  }

  private static String node(String key) {
    return key.substring(0, Math.max(0, key.indexOf(SEPARATOR)));
  }

  private static String id(String key) {
    return key.substring(key.indexOf(SEPARATOR) + 1);
  }

  static long hash(String key, Bytes value) {
    return StableHash.with(StableHash.of(key), StableHash.of(value.toByteArray()));
  }

  /** Returns an upper bound on an entry's encoded size. */
  static int size(String key, Bytes value) {
    return Bytes.utf8(key).size() + value.size() + HEADER_BYTES;
  }

  static Bytes value(TopicEntry entry) {
    if (entry instanceof TopicEntry.Instance instance) {
      return instance.received() == null ? encode(instance.entry()) : instance.received();
    }
    return ((TopicEntry.Service) entry).encoded();
  }

  static TopicEntry.Service service(String name, List<String> tags) {
    String key = Names.lowerCase(name);
    Bytes value = new MsgpackWriter().string(name).strings(tags).toBytes();
    return new TopicEntry.Service(key, hash(key, value), name, List.copyOf(tags), value);
  }

  static TopicEntry.Service decodeService(String key, Bytes value) throws WireFormatException {
    MsgpackReader in = new MsgpackReader(value.toByteArray());
    String name = in.string();
    if (!Names.isValid(name) || !Names.lowerCase(name).equals(key)) {
      throw new WireFormatException(Reason.INVALID_VALUE, "invalid service name");
    }
    List<String> tags = in.list(MsgpackReader::string);
    return new TopicEntry.Service(key, hash(key, value), name, List.copyOf(tags), value);
  }

  static Bytes encode(ServiceEntry entry) {
    Map<String, String> meta = new LinkedHashMap<>(entry.node().meta());
    meta.keySet().removeIf(LanPool::isWanTag);
    MsgpackWriter out = new MsgpackWriter().uint64(SUSPICION_CODES.indexOf(entry.suspicion()));
    out.string(entry.node().address());
    out.stringMap(meta).stringMap(entry.node().taggedAddresses());
    return out.bytes(RecordCodec.encode(entry.instance())).toBytes();
  }

  /**
   * Decodes an entry. The result always belongs to the topic's datacenter and service, regardless
   * of what the sender claims.
   */
  static ServiceEntry decode(TopicName topic, String key, Bytes value) throws WireFormatException {
    MsgpackReader in = new MsgpackReader(value.toByteArray());
    try {
      Suspicion suspicion = SUSPICION_CODES.get((int) in.uint(SUSPICION_CODES.size() - 1));
      NodeEntry node =
          NodeEntry.builder(node(key), in.string(), topic.datacenter())
              .meta(in.stringMap())
              .taggedAddresses(in.stringMap())
              .build();
      ServiceInstance instance = RecordCodec.decode(node.name(), id(key), in.bytes());
      if (!topic.service().equals(Optional.of(Names.lowerCase(instance.service())))
          || !instance.node().equals(Optional.of(node.name()))) {
        throw new WireFormatException(Reason.INVALID_VALUE, "record of another service or node");
      }
      return ServiceEntry.of(instance, node, suspicion);
    } catch (IllegalArgumentException e) {
      throw new WireFormatException(Reason.INVALID_VALUE, "entry with an invalid field");
    }
  }
}
