package io.paceline.gossip.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.Ack;
import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.message.Message.PushPull;
import io.paceline.gossip.internal.message.Message.UserMessage;
import io.paceline.gossip.internal.message.PushPullNode;
import io.paceline.gossip.internal.message.SerfMessage;
import io.paceline.gossip.internal.message.SerfMessage.QueryMessage;
import io.paceline.gossip.internal.message.SerfMessage.QueryResponse;
import io.paceline.gossip.internal.message.SerfMessage.Relay;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the Serf parts of the vectors: messages, states, metadata, coordinates and payloads. */
class SerfVectorTest {
  private static final Map<String, String> DIFFERENT =
      KnownDifferences.of("serf-not-reencoded.txt");

  static List<WireVector> same() {
    return WireVector.all().stream().filter(v -> !DIFFERENT.containsKey(v.name())).toList();
  }

  static List<WireVector> different() {
    return WireVector.all().stream().filter(v -> DIFFERENT.containsKey(v.name())).toList();
  }

  @ParameterizedTest
  @MethodSource("same")
  void reencoding_yields_the_same_bytes(WireVector vector) throws Exception {
    for (Bytes original : originals(vector)) {
      assertThat(reencode(original)).isEqualTo(original);
    }
  }

  @ParameterizedTest
  @MethodSource("different")
  void only_listed_vectors_reencode_differently(WireVector vector) throws Exception {
    List<Bytes> originals = originals(vector);
    List<Bytes> reencoded = new ArrayList<>();
    for (Bytes original : originals) {
      reencoded.add(reencode(original));
    }
    assertThat(reencoded).as(DIFFERENT.get(vector.name())).isNotEqualTo(originals);
  }

  @Test
  void every_listed_vector_exists_and_has_a_reason() {
    assertThat(different())
        .extracting(WireVector::name)
        .containsExactlyInAnyOrderElementsOf(DIFFERENT.keySet());
    assertThat(DIFFERENT.values()).noneMatch(String::isBlank);
  }

  /** Returns the Serf parts of a vector, each prefixed with a type byte. */
  private static List<Bytes> originals(WireVector vector) throws WireFormatException {
    List<Bytes> originals = new ArrayList<>();
    for (Message message : messages(vector)) {
      switch (message.type()) {
        case USER -> addMessage(originals, ((UserMessage) message).body());
        case ACK -> addUnlessEmpty(originals, Kind.COORDINATE, ((Ack) message).payload());
        case ALIVE -> addUnlessEmpty(originals, Kind.META, ((Alive) message).meta());
        case PUSH_PULL -> {
          PushPull state = (PushPull) message;
          addMessage(originals, state.userState());
          for (PushPullNode node : state.nodes()) {
            addUnlessEmpty(originals, Kind.META, node.meta());
          }
        }
        default -> {}
      }
    }
    return originals;
  }

  private enum Kind {
    MESSAGE,
    META,
    COORDINATE,
    PAYLOAD
  }

  private static boolean isSerf(Bytes body) {
    try {
      SerfCodec.decode(body);
      return true;
    } catch (WireFormatException e) {
      return false;
    }
  }

  private static void addMessage(List<Bytes> originals, Bytes body) throws WireFormatException {
    if (!isSerf(body)) {
      addUnlessEmpty(originals, Kind.MESSAGE, body);
      return;
    }
    addUnlessEmpty(originals, Kind.MESSAGE, body);
    SerfMessage message = SerfCodec.decode(body);
    if (message instanceof Relay relay) {
      addMessage(originals, relay.message());
    } else if (message instanceof QueryResponse response) {
      addUnlessEmpty(originals, Kind.PAYLOAD, response.payload());
    } else if (message instanceof QueryMessage query) {
      addUnlessEmpty(originals, Kind.PAYLOAD, query.payload());
    }
  }

  private static void addUnlessEmpty(List<Bytes> originals, Kind kind, Bytes bytes) {
    if (!bytes.isEmpty()) {
      originals.add(new MsgpackWriter().rawByte(kind.ordinal()).rawBytes(bytes).toBytes());
    }
  }

  private static Bytes reencode(Bytes tagged) throws WireFormatException {
    Bytes original = Bytes.wrap(Arrays.copyOfRange(tagged.toByteArray(), 1, tagged.size()));
    Bytes encoded =
        switch (Kind.values()[tagged.at(0)]) {
          case MESSAGE ->
              isSerf(original) ? SerfCodec.encode(SerfCodec.decode(original)) : Bytes.EMPTY;
          case META -> SerfCodec.encodeTags(SerfCodec.decodeTags(original));
          case COORDINATE -> SerfCodec.encodeCoordinate(SerfCodec.decodeCoordinate(original));
          case PAYLOAD -> reencodePayload(original);
        };
    return new MsgpackWriter().rawByte(tagged.at(0)).rawBytes(encoded).toBytes();
  }

  private static Bytes reencodePayload(Bytes payload) throws WireFormatException {
    return switch (payload.at(0)) {
      case SerfCodec.CONFLICT_RESPONSE ->
          SerfCodec.encodeConflictResponse(ConflictResponses.decode(payload));
      case SerfCodec.KEY_REQUEST -> SerfCodec.encodeKeyRequest(SerfCodec.decodeKeyRequest(payload));
      case SerfCodec.KEY_RESPONSE ->
          SerfCodec.encodeKeyResponse(SerfCodec.decodeKeyResponse(payload));
      default -> payload; // an application payload
    };
  }

  private static List<Message> messages(WireVector vector) throws WireFormatException {
    if (vector.isStream()) {
      boolean opener = !vector.json().has("aad_label");
      StreamDecoder decoder = new StreamCodec(vector.options()).decoder(opener);
      return List.of(Objects.requireNonNull(decoder.feed(vector.bytes())));
    }
    return new PacketCodec(vector.options()).decode(vector.bytes(), problem -> {});
  }
}
