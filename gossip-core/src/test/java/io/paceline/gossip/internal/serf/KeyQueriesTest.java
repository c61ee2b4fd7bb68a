package io.paceline.gossip.internal.serf;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.KeyringReport;
import io.paceline.gossip.internal.message.KeyResponse;
import io.paceline.gossip.internal.message.SerfMessage.QueryMessage;
import io.paceline.gossip.internal.message.SerfMessage.QueryResponse;
import io.paceline.gossip.internal.message.SerfMessage.SerfState;
import io.paceline.gossip.internal.wire.SerfCodec;
import io.paceline.gossip.internal.wire.WireFormatException;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KeyQueriesTest {
  private static final KeyResponse DONE = new KeyResponse(true, "", List.of(), "");

  /** An in-memory key manager that keeps the primary key at the front of its list. */
  private static final class ListedKeys implements KeyManager {
    final List<Bytes> keys = new ArrayList<>();
    long changeTime;

    ListedKeys(int count) {
      for (int i = 0; i < count; i++) {
        keys.add(key(i));
      }
    }

    @Override
    public void install(Bytes key) {
      keys.add(key);
    }

    @Override
    public void use(Bytes key) {
      if (!keys.remove(key)) {
        throw new IllegalArgumentException("the key is not in the keyring");
      }
      keys.add(0, key);
    }

    @Override
    public void remove(Bytes key) {
      keys.remove(key);
    }

    @Override
    public List<Bytes> keys() {
      return keys;
    }

    @Override
    public long changeTime() {
      return changeTime;
    }

    @Override
    public void changeTime(long lTime) {
      changeTime = lTime;
    }
  }

  private static Bytes key(int number) {
    byte[] key = new byte[32];
    key[0] = (byte) number;
    return Bytes.wrap(key);
  }

  private static String base64(Bytes key) {
    return Base64.getEncoder().encodeToString(key.toByteArray());
  }

  private final ListedKeys keys = new ListedKeys(1);
  private final TestSerf a = new TestSerf(SerfConfig.DEFAULT, keys).knows("b");
  private long lTime = 5;

  private KeyResponse ask(TestSerf node, String name, Bytes payload) {
    node.swim.sent.clear();
    node.receive(
        new QueryMessage(
            lTime++, 1, TestSerf.B, "b", List.of(), 0, 0, 1_000_000_000, name, payload));
    QueryResponse response = (QueryResponse) node.sentTo(TestSerf.B).get(0);
    assertThat(SerfCodec.encode(response).size()).isLessThanOrEqualTo(1024);
    try {
      return SerfCodec.decodeKeyResponse(response.payload());
    } catch (WireFormatException e) {
      throw new AssertionError(e);
    }
  }

  private KeyResponse ask(String name, Bytes key) {
    return ask(a, name, SerfCodec.encodeKeyRequest(key));
  }

  @Test
  void keys_are_installed_used_removed_and_listed() {
    assertThat(ask("_serf_install-key", key(7))).isEqualTo(DONE);
    assertThat(ask("_serf_use-key", key(7))).isEqualTo(DONE);
    assertThat(keys.keys).containsExactly(key(7), key(0));
    assertThat(ask("_serf_list-keys", Bytes.EMPTY))
        .isEqualTo(
            new KeyResponse(true, "", List.of(base64(key(7)), base64(key(0))), base64(key(7))));
    assertThat(ask("_serf_remove-key", key(0))).isEqualTo(DONE);
    assertThat(keys.keys).containsExactly(key(7));
  }

  @Test
  void a_keyring_error_is_reported_with_its_reason() {
    assertThat(ask("_serf_use-key", key(9)))
        .isEqualTo(new KeyResponse(false, "the key is not in the keyring", List.of(), ""));
  }

  @Test
  void a_key_query_that_cannot_be_read_changes_nothing() {
    assertThat(ask(a, "_serf_install-key", Bytes.utf8("?")).result()).isFalse();
    assertThat(keys.keys).hasSize(1);
  }

  @Test
  void without_encryption_there_are_no_keys() {
    TestSerf plain = new TestSerf().knows("b");
    assertThat(ask(plain, "_serf_list-keys", Bytes.EMPTY))
        .isEqualTo(
            new KeyResponse(false, "Keyring is empty (encryption not enabled)", List.of(), ""));
    assertThat(ask(plain, "_serf_install-key", Bytes.EMPTY))
        .isEqualTo(
            new KeyResponse(false, "No keyring to modify (encryption not enabled)", List.of(), ""));
  }

  @Test
  void a_long_list_of_keys_is_truncated_to_fit_a_response() {
    keys.keys.clear();
    keys.keys.addAll(new ListedKeys(60).keys);
    KeyResponse response = ask("_serf_list-keys", Bytes.EMPTY);
    assertThat(response.result()).isTrue();
    assertThat(response.keys()).hasSizeBetween(10, 25).startsWith(base64(key(0)));
    assertThat(response.message())
        .isEqualTo(
            "truncated key list response, showing first " + response.keys().size() + " of 60 keys");
    assertThat(response.primaryKey()).isEqualTo(base64(key(0)));
  }

  // ---- initiating key operations ----

  private final List<KeyringReport> reports = new ArrayList<>();

  private QueryMessage operate(KeyOperation operation, Bytes key) {
    a.serf.operateKeys(a.nowNanos, operation, key, reports::add);
    return (QueryMessage) a.broadcasts().get(0);
  }

  private void answer(QueryMessage query, String from, KeyResponse response) {
    a.receive(
        new QueryResponse(
            query.lTime(), query.id(), from, 0, SerfCodec.encodeKeyResponse(response)));
  }

  @Test
  void an_operation_completes_when_every_member_succeeded() {
    QueryMessage query = operate(KeyOperation.INSTALL, key(7));
    assertThat(query.name()).isEqualTo("_serf_install-key");
    assertThat(keys.keys).containsExactly(key(0), key(7));
    assertThat(reports).isEmpty();
    answer(query, "b", DONE);
    assertThat(reports).hasSize(1);
    assertThat(reports.get(0).isComplete()).isTrue();
    assertThat(reports.get(0).responded()).containsExactlyInAnyOrder("a", "b");
    a.pass(Duration.ofSeconds(10));
    assertThat(reports).hasSize(1);
  }

  @Test
  void an_operation_is_not_complete_if_a_member_is_unresponsive() {
    operate(KeyOperation.INSTALL, key(7));
    a.pass(Duration.ofSeconds(10));
    assertThat(reports).hasSize(1);
    assertThat(reports.get(0).isComplete()).isFalse();
    assertThat(reports.get(0).unresponsive()).containsExactly("b");
  }

  @Test
  void an_operation_is_not_complete_if_a_member_rejects() {
    QueryMessage query = operate(KeyOperation.USE, key(0));
    answer(query, "b", new KeyResponse(false, "no", List.of(), ""));
    assertThat(reports).hasSize(1);
    assertThat(reports.get(0).isComplete()).isFalse();
  }

  @Test
  void without_peers_an_operation_completes_immediately() {
    TestSerf alone = new TestSerf(SerfConfig.DEFAULT, keys);
    alone.serf.operateKeys(0, KeyOperation.LIST, Bytes.EMPTY, reports::add);
    assertThat(reports).hasSize(1);
    assertThat(reports.get(0).isComplete()).isTrue();
  }

  private KeyResponse install(TestSerf node, long time) {
    lTime = time;
    return ask(node, "_serf_install-key", SerfCodec.encodeKeyRequest(key(9)));
  }

  private static SerfState queryClock(long time) {
    return new SerfState(1, Map.of(), List.of(), 1, List.of(), time);
  }

  @Test
  @Promise("G11")
  void a_change_from_before_the_join_is_rejected_as_a_replay() {
    a.merge(queryClock(7), true);
    // Simulate a push/pull that arrives ahead of the query with Lamport time 7.
    a.merge(queryClock(8), false);

    assertThat(install(a, 6).message()).contains("replay");
    assertThat(keys.keys).containsExactly(key(0));
    assertThat(a.swim.dialed).as("the sender learns the clock").hasSize(1);
    assertThat(install(a, 7)).isEqualTo(DONE);
  }

  @Test
  @Promise({"G1", "G11"})
  void a_change_that_is_older_than_the_last_one_is_rejected_also_after_a_restart() {
    assertThat(install(a, 7)).isEqualTo(DONE);
    assertThat(install(a, 6).result()).isFalse();

    TestSerf restarted = new TestSerf(SerfConfig.DEFAULT, keys).knows("b");

    assertThat(restarted.localState().queryLTime()).isEqualTo(8);
    assertThat(install(restarted, 7).result()).isFalse();
    assertThat(install(restarted, 8)).isEqualTo(DONE);
  }
}
