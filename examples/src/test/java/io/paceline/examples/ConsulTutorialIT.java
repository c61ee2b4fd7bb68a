package io.paceline.examples;

import io.paceline.testing.Interop;
import io.paceline.testing.IsolatedHost;
import io.paceline.testing.RealProgram;
import io.paceline.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/tutorials/consul.md on hosts simulated with namespaces. Needs root. */
@Interop
class ConsulTutorialIT {
  private final Tutorial page = new Tutorial("docs/tutorials/consul.md");

  @TempDir Path directory;

  @Test
  void every_step_prints_what_the_page_shows() throws IOException {
    RealProgram.DIG.path();
    RealProgram.CURL.path();
    try (IsolatedHost serverHost = new IsolatedHost();
        IsolatedHost webHost = new IsolatedHost();
        Terminal server = Terminal.open(directory, serverHost);
        Terminal web = Terminal.open(directory, webHost)) {
      serverHost.connect(webHost, "eth0");
      serverHost.ip("address add 10.0.0.1/24 dev eth0");
      webHost.ip("address add 10.0.0.2/24 dev eth0");

      server.run("PATH='" + RealProgram.CONSUL.path().getParent() + "':$PATH");
      server.run(page.next("consul agent"));
      server.repeat(page.next("status/leader"));
      server.run(page.next("catalog/register"));

      page.skip("apt-get ");
      page.skip("mvn ");
      Files.createSymbolicLink(directory.resolve("sidecar"), Repository.ROOT.resolve("sidecar"));
      web.run(page.next("alias "));
      web.run(page.next("keygen"));
      web.run(page.next("paceline agent"));
      web.repeat(page.next("is up"));
      web.repeat(page.next("db.service.consul A"));
      web.run(page.next("db.service.consul SRV"));
      web.run(page.next("paceline register"));
      web.repeat(page.next("dig @10.0.0.1"));

      server.run(page.next("kill -9"));
      web.run(page.next("db.service.consul A"));
      web.run(page.next("leave"));
      page.assertFinished();
    }
  }
}
