package io.paceline.gossip.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.common.internal.validation.Names;
import io.paceline.gossip.internal.wire.WireFormatException.Reason;
import io.paceline.testing.Promise;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberNamesTest {
  private static MsgpackReader raw(byte[] bytes) {
    return new MsgpackReader(new MsgpackWriter().bytes(bytes).toByteArray());
  }

  private static MsgpackReader text(String text) {
    return new MsgpackReader(new MsgpackWriter().string(text).toByteArray());
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "web-1.example.com", "bad name/!", "größe", "节点", "😀"})
  void a_printable_name_is_valid(String name) throws Exception {
    assertThat(Names.isValidMember(name)).isTrue();
    assertThat(MemberNames.read(text(name))).isEqualTo(name);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "a\nb", "a\u0000", "\u007f", "\u0085", "\u200e", "\u2028", "\ud83d", "\u202e"})
  @Promise({"G8", "L4"})
  void a_name_with_control_or_format_characters_is_invalid(String name) {
    assertThat(Names.isValidMember(name)).isFalse();
    if (!name.equals("\ud83d")) { // a lone surrogate cannot be encoded
      assertInvalid(text(name));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ff", "c3", "c080", "eda080", "f4908080"})
  void a_name_with_malformed_utf8_is_invalid(String hex) {
    assertInvalid(raw(HexFormat.of().parseHex(hex)));
  }

  @Test
  @Promise("L4")
  void a_name_has_255_bytes_at_most() throws Exception {
    assertThat(Names.isValidMember("x".repeat(255))).isTrue();
    assertThat(MemberNames.read(text("x".repeat(255)))).hasSize(255);
    assertThat(Names.isValidMember("x".repeat(256))).isFalse();
    assertInvalid(text("x".repeat(256)));
    assertThat(Names.isValidMember("é".repeat(128))).isFalse();
    assertInvalid(text("é".repeat(128)));
  }

  private static void assertInvalid(MsgpackReader in) {
    assertThatThrownBy(() -> MemberNames.read(in))
        .isInstanceOfSatisfying(
            WireFormatException.class, e -> assertThat(e.reason()).isEqualTo(Reason.INVALID_VALUE));
  }
}
