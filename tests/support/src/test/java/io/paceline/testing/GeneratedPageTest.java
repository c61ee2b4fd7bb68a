package io.paceline.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GeneratedPageTest {
  private static final String PAGE =
      "# Title\n<!-- generated: table -->\n\nold\n\n<!-- end generated -->\nby hand\n";

  private final Properties original = (Properties) System.getProperties().clone();
  private Path page;

  @BeforeEach
  void writePage(@TempDir Path directory) throws IOException {
    page = Files.writeString(directory.resolve("page.md"), PAGE);
    update(false);
  }

  @AfterEach
  void restoreProperties() {
    System.setProperties(original);
  }

  @Test
  void an_outdated_page_fails_with_the_update_command_and_is_not_changed() {
    assertThatThrownBy(() -> GeneratedPage.assertCurrent(page, "table", "new"))
        .hasMessageContainingAll("line 4", "tools/regenerate");
    assertThat(page).hasContent(PAGE);
  }

  @Test
  void an_update_of_a_region_keeps_the_rest_of_the_page() throws IOException {
    update(true);
    GeneratedPage.assertCurrent(page, "table", "new");
    assertThat(page).hasContent(PAGE.replace("old", "new"));
  }

  @Test
  void an_updated_page_is_current() throws IOException {
    update(true);
    GeneratedPage.assertFileIsCurrent(page, "# New");
    update(false);
    GeneratedPage.assertFileIsCurrent(page, "# New");
    assertThat(page).hasContent("# New");
  }

  @Test
  void a_missing_region_is_an_error() {
    assertThatThrownBy(() -> GeneratedPage.assertCurrent(page, "other", "new"))
        .hasMessageContaining("needs the lines <!-- generated: other -->");
  }

  private static void update(boolean update) {
    System.setProperty(GeneratedPage.UPDATE_PROPERTY, String.valueOf(update));
  }
}
