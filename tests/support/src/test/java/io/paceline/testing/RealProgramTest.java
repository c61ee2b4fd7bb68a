package io.paceline.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class RealProgramTest {
  /** A machine that still has the older version would hide a mismatch. */
  @Test
  void each_pinned_version_is_the_one_that_the_script_installs() throws IOException {
    List<String> script = Files.readAllLines(Repository.ROOT.resolve(".ci/install-peers"));
    for (RealProgram program : RealProgram.values()) {
      if (!program.version.equals("any")) {
        String assignment =
            program.command.replace('-', '_') + "(_new|_old)?=" + Pattern.quote(program.version);
        assertThat(script.stream().filter(line -> line.matches(assignment)))
            .as("%s %s in .ci/install-peers", program.command, program.version)
            .hasSize(1);
      }
    }
  }
}
