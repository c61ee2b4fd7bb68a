package io.paceline.gossip.internal.replication;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Transport;
import io.paceline.catalog.Weights;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.gossip.internal.wire.MsgpackReader;
import io.paceline.gossip.internal.wire.MsgpackWriter;
import io.paceline.gossip.internal.wire.WireFormatException;
import io.paceline.gossip.internal.wire.WireFormatException.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Encodes a service instance as a msgpack map with single-letter keys. Fields with default values
 * are omitted. The ID and node come from the enclosing log, so they are omitted too, except for
 * external nodes. The decoder skips unknown keys, but they are not lost because replicas store and
 * forward the original bytes.
 */
public final class RecordCodec {
  private static final List<HealthStatus> STATUS_CODES =
      List.of(HealthStatus.PASSING, HealthStatus.WARNING, HealthStatus.CRITICAL);

  private RecordCodec() {}

  public static Bytes encode(ServiceInstance instance) {
    Fields fields = new Fields();
    instance
        .externalNode()
        .ifPresentOrElse(
            node -> writeExternal(fields.value("e"), instance.service(), node),
            () -> fields.value("s").string(instance.service()));
    fields.text("a", instance.address().orElse(""));
    if (instance.port() != 0) {
      fields.value("p").uint64(instance.port());
    }
    if (instance.transport() == Transport.UDP) {
      fields.value("u").bool(true);
    }
    if (!instance.tags().isEmpty()) {
      fields.value("g").strings(instance.tags());
    }
    if (!instance.meta().isEmpty()) {
      fields.value("m").stringMap(instance.meta());
    }
    if (!instance.weights().equals(Weights.DEFAULT)) {
      Weights weights = instance.weights();
      fields.value("w").arrayHeader(2).uint64(weights.passing()).uint64(weights.warning());
    }
    fields.text("z", instance.zone().orElse(""));
    instance.drainingUntil().ifPresent(time -> fields.value("d").int64(time.toEpochMilli()));
    if (!instance.warmUp().isZero()) {
      fields.value("r").uint64(millis(instance.warmUp()));
    }
    instance.startedAt().ifPresent(time -> fields.value("b").int64(time.toEpochMilli()));
    if (!instance.checks().isEmpty()) {
      writeChecks(fields.value("c"), instance.checks());
    }
    if (!instance.taggedAddresses().isEmpty()) {
      MsgpackWriter out = fields.value("x").mapHeader(instance.taggedAddresses().size());
      instance
          .taggedAddresses()
          .forEach((tag, at) -> out.string(tag).arrayHeader(2).string(at.host()).uint64(at.port()));
    }
    if (instance.enableTagOverride()) {
      fields.value("o").bool(true);
    }
    return fields.toBytes();
  }

  /**
   * Writes the external node field. It is written instead of the service field, so that releases
   * without external node support don't list the instance under the wrong node.
   */
  private static void writeExternal(MsgpackWriter out, String service, NodeEntry node) {
    out.arrayHeader(node.id().isPresent() ? 7 : 6).string(service);
    out.string(node.name()).string(node.address()).string(node.dc());
    out.stringMap(node.meta()).stringMap(node.taggedAddresses());
    node.id().ifPresent(out::string);
  }

  private static long millis(Duration warmUp) {
    try {
      return warmUp.toMillis();
    } catch (ArithmeticException e) {
      throw new IllegalArgumentException(
          "warm-up (" + DisplayText.of(warmUp) + ") must fit 64 bits of milliseconds", e);
    }
  }

  private static void writeChecks(MsgpackWriter out, List<CheckReport> checks) {
    out.arrayHeader(checks.size());
    for (CheckReport check : checks) {
      Fields fields = new Fields();
      fields.value("i").string(check.id());
      fields.text("n", check.name());
      // Always write the status, so that a record at its size limit can still become critical.
      fields.value("s").uint64(STATUS_CODES.indexOf(check.status()));
      fields.text("y", check.type());
      fields.text("t", check.notes());
      fields.text("o", check.output());
      fields.text("d", check.definition().orElse(""));
      out.rawBytes(fields.toBytes());
    }
  }

  /** Decodes a record written by {@link #encode}, given its owner and service ID. */
  public static ServiceInstance decode(String node, String id, Bytes body)
      throws WireFormatException {
    MsgpackReader in = new MsgpackReader(body.toByteArray());
    try {
      InstanceBuilder builder = InstanceBuilder.of(id).port(0).node(node);
      boolean hasService = false;
      for (int fields = in.mapHeader(); fields > 0; fields--) {
        String field = in.fieldName();
        hasService |= field.equals("s") || field.equals("e");
        readField(field, in, builder.replacing()); // if a field is repeated, the last one wins
      }
      if (!hasService) {
        throw new WireFormatException(Reason.INVALID_VALUE, "record without a service");
      }
      return builder.build();
    } catch (IllegalArgumentException _) {
      throw new WireFormatException(Reason.INVALID_VALUE, "record with an invalid field");
    }
  }

  private static void readField(String field, MsgpackReader in, InstanceBuilder builder)
      throws WireFormatException {
    switch (field) {
      case "s" -> builder.service(in.string());
      case "e" -> readExternal(in, builder);
      case "a" -> builder.address(in.string());
      case "p" -> builder.port(in.uint16());
      case "u" -> builder.transport(in.bool() ? Transport.UDP : Transport.TCP);
      case "g" -> builder.tags(in.list(MsgpackReader::string));
      case "m" -> builder.meta(in.stringMap());
      case "w" -> builder.weights(readWeights(in));
      case "z" -> builder.zone(in.string());
      case "d" -> builder.drainingUntil(Instant.ofEpochMilli(in.int64()));
      case "r" -> builder.warmUp(Duration.ofMillis(in.uint(Long.MAX_VALUE)));
      case "b" -> builder.startedAt(Instant.ofEpochMilli(in.int64()));
      case "c" -> builder.checkReports(in.list(RecordCodec::readCheck));
      case "x" -> builder.taggedAddresses(readTaggedAddresses(in));
      case "o" -> builder.enableTagOverride(in.bool());
      default -> in.skip();
    }
  }

  private static void readExternal(MsgpackReader in, InstanceBuilder builder)
      throws WireFormatException {
    int extra = in.tupleHeader(6);
    builder.service(in.string());
    builder.externalNode(
        NodeEntry.builder(in.string(), in.string(), in.string())
            .meta(in.stringMap())
            .taggedAddresses(in.stringMap())
            .id(extra > 0 ? in.string() : "")
            .build());
    in.skipFields(extra - 1);
  }

  private static Map<String, HostAndPort> readTaggedAddresses(MsgpackReader in)
      throws WireFormatException {
    Map<String, HostAndPort> addresses = new LinkedHashMap<>();
    for (int left = in.mapHeader(); left > 0; left--) {
      String tag = in.string();
      int extra = in.tupleHeader(2);
      addresses.put(tag, HostAndPort.of(in.string(), in.uint16()));
      in.skipFields(extra);
    }
    return addresses;
  }

  private static Weights readWeights(MsgpackReader in) throws WireFormatException {
    int extra = in.tupleHeader(2);
    Weights weights = Weights.of(in.uint16(), in.uint16());
    in.skipFields(extra);
    return weights;
  }

  private static CheckReport readCheck(MsgpackReader in) throws WireFormatException {
    String id = "";
    String name = "";
    HealthStatus status = HealthStatus.PASSING;
    String type = "";
    String notes = "";
    String output = "";
    String definition = "";
    for (int fields = in.mapHeader(); fields > 0; fields--) {
      switch (in.fieldName()) {
        case "i" -> id = in.string();
        case "n" -> name = in.string();
        case "s" -> status = STATUS_CODES.get((int) in.uint(2));
        case "y" -> type = in.string();
        case "t" -> notes = in.string();
        case "o" -> output = in.string();
        case "d" -> definition = in.string();
        default -> in.skip();
      }
    }
    return CheckReport.builder(id, status)
        .name(name)
        .type(type)
        .notes(notes)
        .output(output)
        .definition(definition)
        .build();
  }

  /** Builds a msgpack map, counting the fields so that the map header can be added at the end. */
  private static final class Fields {
    private final MsgpackWriter out = new MsgpackWriter();
    private int count;

    MsgpackWriter value(String key) {
      count++;
      return out.string(key);
    }

    void text(String key, String value) {
      if (!value.isEmpty()) {
        value(key).string(value);
      }
    }

    Bytes toBytes() {
      return new MsgpackWriter(out.size() + 3).mapHeader(count).rawBytes(out.toBytes()).toBytes();
    }
  }
}
