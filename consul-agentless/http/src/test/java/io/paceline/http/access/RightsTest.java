package io.paceline.http.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.paceline.testing.Promise;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RightsTest {
  @Test
  @Promise("T3")
  void a_name_or_prefix_covers_services_ignoring_only_the_case_of_ascii() {
    Rights rights = Rights.parse("register:shop,register:job-*");
    assertThat(Stream.of("shop", "SHOP", "job-", "Job-1")).allMatch(rights::covers);
    assertThat(Stream.of("shop2", "sho", "\u017fhop", "job", "", "*")).noneMatch(rights::covers);
    assertThat(rights.coversAllServices()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "read,", "register", "register:", "register:*a", "none,read", "all"})
  void anything_else_is_rejected(String text) {
    assertThatIllegalArgumentException().isThrownBy(() -> Rights.parse(text));
  }

  @Test
  @Promise("T3")
  void operate_includes_the_other_rights_but_keys_need_a_token() {
    assertThat(held(Identity.ofToken("t", Rights.OPERATE))).containsExactly(Right.values());
    assertThat(held(Identity.anonymous(Rights.OPERATE)))
        .containsExactly(Right.NONE, Right.READ, Right.REGISTER, Right.OPERATE);
    assertThat(held(Identity.ofToken("t", Rights.parse("register:*"))))
        .containsExactly(Right.NONE, Right.REGISTER);
  }

  private static Stream<Right> held(Identity identity) {
    return Arrays.stream(Right.values()).filter(identity::has);
  }
}
