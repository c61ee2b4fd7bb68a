package io.paceline.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Extended;
import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code deploy/central/release} with a throw-away key. To save time it releases one pom of each
 * kind: the parent, the BOM and a library.
 */
@Extended
@Tag("release")
class ReleaseIT {
  @TempDir Path directory;

  @Test
  void release_is_signed_complete_and_reproducible() throws IOException {
    RealProgram.GPG.path();
    // A Git directory of its own, so that the test releases uncommitted changes as well.
    Map<String, String> environment =
        Map.of(
            "GIT_DIR",
            directory + "/git",
            "GIT_WORK_TREE",
            Shell.ROOT.toString(),
            "GIT_CONFIG_GLOBAL",
            "/dev/null",
            "GNUPGHOME",
            directory.toString(),
            "OUT",
            directory + "/out");
    try (Shell shell = new Shell(directory, environment)) {
      shell.run(
          "git init -q && git add -A && git -c user.name=test -c user.email= commit -qm test");
      assertThat(
              shell
                  .start("deploy/central/release 1.2.3-SNAPSHOT https://example.org/p $OUT")
                  .awaitExit(2))
          .contains("VERSION must");
      try {
        shell.run("gpg --batch --passphrase '' --quick-generate-key test ed25519");
        shell.run(
            "deploy/central/release 1.2.3 https://example.org/p $OUT -pl"
                + " .,adapters/paceline-bom,catalog -am");
        assertBundle(shell);
        assertDamageIsFound(shell);
      } finally {
        shell.run("gpgconf --kill gpg-agent");
      }
    }
  }

  private void assertBundle(Shell shell) throws IOException {
    assertThat(shell.run("jar tf $OUT/paceline-1.2.3-bundle.zip"))
        .contains("io/paceline/catalog/1.2.3/catalog-1.2.3.jar.asc", "paceline-bom-1.2.3.pom.asc")
        .doesNotContain("maven-metadata", "test-support");
    assertThat(file("paceline-parent", ".pom"))
        .content()
        .contains(">https://example.org/p<", "<name>The Paceline authors</name>");
  }

  private void assertDamageIsFound(Shell shell) throws IOException {
    Files.delete(file("catalog", "-javadoc.jar"));
    Path bom = file("paceline-bom", ".pom");
    Files.writeString(bom, Files.readString(bom).replace("developers>", "contributors>"));
    assertThat(shell.start("deploy/central/verify $OUT/repository").awaitExit(1))
        .contains(
            "-javadoc.jar: is missing",
            "<developers> is missing",
            "no valid signature",
            "no valid sha1");
  }

  private Path file(String artifact, String suffix) {
    return directory.resolve(
        "out/repository/io/paceline/%1$s/1.2.3/%1$s-1.2.3%2$s".formatted(artifact, suffix));
  }
}
