package io.paceline.sidecar.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.paceline.http.internal.access.Identity;
import io.paceline.http.internal.access.Permissions;
import java.util.List;
import org.junit.jupiter.api.Test;

class HttpTokensTest {
  /** The hash of "abc", from FIPS 180-2. */
  private static final String HASH =
      "sha256:ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";

  @Test
  void a_token_is_found_by_its_secret_and_not_by_its_hash() {
    HttpTokens tokens = HttpTokens.parse("# shop\n\nweb  " + HASH + " read,register:web # v2\r\n");
    assertThat(tokens.identify("abc"))
        .contains(Identity.ofToken("web", Permissions.parse("read,register:web")));
    assertThat(tokens.identify(HASH)).isEmpty();
  }

  @Test
  void a_token_may_have_a_second_secret_with_the_same_permissions() {
    Permissions permissions = Permissions.parse("register:web");

    HttpTokens tokens =
        HttpTokens.parse(
            HttpTokens.line("web", "old", permissions)
                + HttpTokens.line("web", "new", permissions));

    assertThat(tokens.identify("new")).isPresent().isEqualTo(tokens.identify("old"));
  }

  @Test
  void an_invalid_line_is_named_but_not_shown() {
    String first = "web " + HASH + " read\n";
    for (String second :
        List.of(
            "a5ecret",
            "db a5ecret read",
            "db " + HASH + " read",
            "db " + HASH.replace('b', 'c') + " a5ecret",
            HttpTokens.line("web", "other", Permissions.NONE))) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> HttpTokens.parse(first + second))
          .withMessageStartingWith("line 2: ")
          .withMessageNotContaining("a5ecret");
    }
  }
}
