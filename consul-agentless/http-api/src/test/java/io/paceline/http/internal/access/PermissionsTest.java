package io.paceline.http.internal.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.paceline.testing.Promise;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PermissionsTest {
  @Test
  @Promise("T3")
  void a_name_or_prefix_covers_services_ignoring_only_the_case_of_ascii() {
    Permissions permissions = Permissions.parse("register:shop,register:job-*");
    assertThat(Stream.of("shop", "SHOP", "job-", "Job-1")).allMatch(permissions::covers);
    assertThat(Stream.of("shop2", "sho", "\u017fhop", "job", "", "*"))
        .noneMatch(permissions::covers);
    assertThat(permissions.coversAllServices()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "read,", "register", "register:", "register:*a", "none,read", "all"})
  void an_invalid_permission_is_rejected(String text) {
    assertThatIllegalArgumentException().isThrownBy(() -> Permissions.parse(text));
  }

  @Test
  @Promise("T3")
  void operate_includes_the_other_permissions_but_keys_need_a_token() {
    assertThat(held(Identity.ofToken("t", Permissions.OPERATE)))
        .containsExactly(Permission.values());
    assertThat(held(Identity.anonymous(Permissions.OPERATE)))
        .containsExactly(Permission.NONE, Permission.READ, Permission.REGISTER, Permission.OPERATE);
    assertThat(held(Identity.ofToken("t", Permissions.parse("register:*"))))
        .containsExactly(Permission.NONE, Permission.REGISTER);
  }

  private static Stream<Permission> held(Identity identity) {
    return Arrays.stream(Permission.values()).filter(identity::has);
  }
}
