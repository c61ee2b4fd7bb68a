package io.paceline.examples;

import io.paceline.examples.Tutorial.Step;
import io.paceline.testing.Interop;
import io.paceline.testing.IsolatedHost;
import io.paceline.testing.RealProgram;
import io.paceline.testing.Repository;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows docs/tutorials/embed.md and spring.md: Maven builds the pages' files against the jars of
 * this build, so the adapters must have been packaged. The programs run in a namespace, on the
 * pages' ports. Needs root.
 */
@Interop
class JavaTutorialsIT {
  private static final String QUICK_START = "-XX:+UseSerialGC -XX:TieredStopAtLevel=1";

  @TempDir Path directory;

  @Test
  void plain_programs_find_each_other_and_survive_a_kill() throws IOException {
    Tutorial page = new Tutorial("docs/tutorials/embed.md");
    Path project = directory.resolve("hello-paceline");
    try (Terminal build = terminalWithPacelineInstalled(page)) {
      build.run(page.next("mkdir"));
      page.save(project.resolve("pom.xml"));
      build.run(page.next("mvn "));
    }
    try (IsolatedHost host = new IsolatedHost();
        Terminal orders = terminal(project, host);
        Terminal shop = terminal(project, host);
        Terminal moreOrders = terminal(project, host);
        Terminal killer = terminal(project, host)) {
      page.save(project.resolve("Orders.java"));
      orders.start(page.next("Orders.java 8081"));
      page.save(project.resolve("Shop.java"));
      shop.start(page.next("Shop.java"));
      moreOrders.start(page.next("Orders.java 8082"));
      shop.awaitLines(page.output());

      shop.clear();
      Step kill = page.next("kill -9");
      killer.run(moreOrders.withProcessId(kill.command()));
      shop.awaitLines(kill.output());
      page.assertFinished();
    }
  }

  @Test
  void one_spring_application_calls_the_other_by_its_name() throws IOException {
    RealProgram.CURL.path();
    Tutorial page = new Tutorial("docs/tutorials/spring.md");
    Path project = directory.resolve("hello-spring");
    try (Terminal build = terminalWithPacelineInstalled(page)) {
      build.run(page.next("mkdir"));
      page.save(project.resolve("orders/pom.xml"));
      page.save(project.resolve("orders/src/main/java/com/example/orders/OrdersApplication.java"));
      page.save(project.resolve("orders/src/main/resources/application.properties"));
      build.run(page.next("shop/pom.xml"));
      page.save(project.resolve("shop/src/main/java/com/example/shop/ShopApplication.java"));
      page.save(project.resolve("shop/src/main/resources/application.properties"));
      build.run(page.next("mvn "));
    }
    try (IsolatedHost host = new IsolatedHost();
        Terminal orders = terminal(project, host);
        Terminal shop = terminal(project, host);
        Terminal moreOrders = terminal(project, host);
        Terminal user = terminal(project, host)) {
      orders.start(page.next("orders-1.jar"));
      shop.start(page.next("shop-1.jar"));
      user.repeat(page.next("curl "));
      moreOrders.start(page.next("--server.port=8082"));
      user.repeat(page.next("curl "));
      user.run(moreOrders.withProcessId(page.next("kill -9").command()));
      user.repeat(page.next("curl "));
      page.assertFinished();
    }
  }

  private static Terminal terminal(Path project, IsolatedHost host) throws IOException {
    Terminal terminal = Terminal.open(project, host);
    terminal.run("export JDK_JAVA_OPTIONS='" + QUICK_START + "'");
    return terminal;
  }

  /**
   * Makes the jars available without {@code mvn install}, which would change the user's local
   * repository.
   */
  private Terminal terminalWithPacelineInstalled(Tutorial page) throws IOException {
    page.skip("mvn install");
    Terminal terminal = Terminal.open(directory);
    terminal.run(Repository.ROOT.resolve("tests/apps/repository") + " repository");
    terminal.run(
        "export MAVEN_OPTS=\"$MAVEN_OPTS " + QUICK_START + " -Dmaven.repo.local=$PWD/repository\"");
    return terminal;
  }
}
