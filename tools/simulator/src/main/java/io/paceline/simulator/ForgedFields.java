package io.paceline.simulator;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.wire.MsgpackReader;
import io.paceline.gossip.internal.wire.MsgpackWriter;
import io.paceline.gossip.internal.wire.WireFormatException;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Corrupts random fields of a message. It walks record components and embedded msgpack generically,
 * so new fields are covered automatically. Numbers are set to values at or near protocol limits.
 * Not thread-safe.
 */
final class ForgedFields {
  private static final long[] STEPS = {-1, 1, 1, 1, 2, 5, 600, 1L << 24, (1L << 24) + 2, 1L << 40};
  private static final long[] LIMITS = {0, 1L << 31, (1L << 32) - 3, 1L << 62, Long.MAX_VALUE};
  private static final double[] REALS = {-1, 0, 9, 1e3, 1e100, Double.NaN};

  /**
   * The maximum number of header bytes before a msgpack body. Catalog messages have the longest
   * header.
   */
  private static final int MAX_HEADER_BYTES = 3;

  private final Simulation simulation;
  private final SeededRandom random;

  /**
   * Maps original numbers to their replacements, so that fields that were equal can stay equal and
   * the message remains valid.
   */
  private final Map<Long, Long> replaced = new HashMap<>();

  private double probability;
  private boolean consistent;

  ForgedFields(Simulation simulation, SeededRandom random) {
    this.simulation = simulation;
    this.random = random;
  }

  /**
   * Returns a copy of the message with random fields changed. The copy may be identical, which
   * amounts to a replay attack.
   *
   * @throws IllegalArgumentException if the result is not a valid message
   */
  Message falsify(Message message) {
    replaced.clear();
    probability = 0.4 * random.nextDouble();
    consistent = random.nextBoolean();
    return (Message) record((Record) message);
  }

  private boolean changes() {
    return random.happens(probability);
  }

  private Object record(Record value) {
    RecordComponent[] components = value.getClass().getRecordComponents();
    Class<?>[] types =
        Arrays.stream(components).map(RecordComponent::getType).toArray(Class[]::new);
    @Nullable Object[] fields = new Object[components.length];
    try {
      for (int i = 0; i < fields.length; i++) {
        fields[i] = field(components[i].getAccessor().invoke(value));
      }
      return value.getClass().getConstructor(types).newInstance(fields);
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException(e);
    }
  }

  private @Nullable Object field(@Nullable Object value) {
    return switch (value) {
      case Long number -> number(number);
      case Integer number -> random.happens(probability / 8) ? number + 1 : number;
      case Boolean flag -> flag ^ changes();
      case String name -> changes() ? name() : name;
      case PeerAddress address -> changes() ? anyNode().address() : address;
      case Enum<?> state -> {
        Object[] states = state.getDeclaringClass().getEnumConstants();
        yield changes() ? states[random.nextInt(states.length)] : state;
      }
      case Bytes bytes -> Bytes.wrap(bytes(bytes.toByteArray()));
      case List<?> list -> list.stream().map(this::field).toList();
      case Record nested -> record(nested);
      case null, default -> value;
    };
  }

  private long number(long value) {
    if (consistent && replaced.containsKey(value)) {
      return replaced.get(value);
    }
    if (!changes()) {
      return value;
    }
    long forged =
        switch (random.nextInt(8)) {
          case 0, 1, 2 ->
              Math.max(0, LIMITS[random.nextInt(LIMITS.length)] + random.nextInt(-2, 2));
          // The highest Lamport time that is currently accepted.
          case 3 -> (1L << 62) + simulation.nowNanos() / 1_000 - 1;
          default -> Math.max(0, value + STEPS[random.nextInt(STEPS.length)]);
        };
    replaced.put(value, forged);
    return forged;
  }

  private String name() {
    return random.happens(0.1) ? "ghost" : anyNode().name();
  }

  private VirtualNode anyNode() {
    return simulation.nodes().get(random.nextInt(simulation.nodes().size()));
  }

  /**
   * Corrupts a byte field. A msgpack map is corrupted value by value; anything else is treated as a
   * name or opaque data.
   */
  private byte[] bytes(byte[] value) {
    for (int header = 0; header <= MAX_HEADER_BYTES && header < value.length; header++) {
      if (isMap(value[header] & 0xff)) {
        try {
          MsgpackWriter out = new MsgpackWriter();
          for (int i = 0; i < header; i++) {
            out.rawByte(value[i] & 0xff);
          }
          new Copy(value, header, out).value();
          return out.toBytes().toByteArray();
        } catch (WireFormatException e) {
          break; // not a msgpack map after all
        }
      }
    }
    if (!random.happens(probability / 2)) {
      return value;
    }
    byte[] noise = new byte[value.length];
    random.nextBytes(noise);
    return value.length < 4 ? Bytes.utf8(name()).toByteArray() : noise;
  }

  private static boolean isMap(int format) {
    return format >> 4 == 0x8 || format == 0xde;
  }

  /** Copies msgpack data while corrupting random values. */
  private final class Copy {
    private final byte[] bytes;
    private final MsgpackReader in;
    private final MsgpackWriter out;

    Copy(byte[] bytes, int offset, MsgpackWriter out) {
      this.bytes = bytes;
      this.in = new MsgpackReader(bytes, offset, bytes.length - offset);
      this.out = out;
    }

    void value() throws WireFormatException {
      if (in.remaining() == 0) {
        // The input is truncated, so let the reader throw WireFormatException.
        in.skip();
      }
      int format = bytes[bytes.length - in.remaining()] & 0xff;
      if (isMap(format)) {
        int entries = in.mapHeader();
        out.mapHeader(entries);
        for (int i = 0; i < entries; i++) {
          out.bytes(in.bytes());
          value();
        }
      } else if (format >> 4 == 0x9 || format == 0xdc) {
        int elements = in.arrayHeader();
        out.arrayHeader(elements);
        for (int i = 0; i < elements; i++) {
          value();
        }
      } else {
        scalar(format);
      }
    }

    private void scalar(int format) throws WireFormatException {
      if (format == 0xc0) {
        in.skip();
        out.nil();
      } else if (format == 0xc2 || format == 0xc3) {
        out.bool(in.bool() ^ changes());
      } else if (format == 0xcb) {
        double real = in.float64();
        out.float64(changes() ? REALS[random.nextInt(REALS.length)] : real);
      } else if (format < 0x80 || (format >= 0xcc && format <= 0xd3)) {
        out.uint64(number(in.uint(Long.MAX_VALUE)));
      } else {
        out.bytes(bytes(in.bytes().toByteArray()));
      }
    }
  }
}
