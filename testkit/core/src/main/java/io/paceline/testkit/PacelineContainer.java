package io.paceline.testkit;

import java.net.InetSocketAddress;
import java.net.URI;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;

/**
 * The agent's image in Testcontainers, for an application that uses Consul's HTTP API or DNS. It
 * needs {@code org.testcontainers:testcontainers} on the class path, and Docker.
 *
 * <p>{@code start()} blocks until the agent is ready, for at most a minute. The agent has the
 * timers of the profile {@code local}. <b>It has no key and asks for no token</b>, so every client
 * that reaches the mapped ports can change it. Every option can be set or replaced by its variable,
 * such as {@code withEnv("PACELINE_DC", "paris")}. Not thread-safe.
 */
public final class PacelineContainer extends GenericContainer<PacelineContainer> {
  private static final int HTTP_PORT = 8500;
  private static final int DNS_PORT = 8600;

  /**
   * Configures a cluster of one, without starting it.
   *
   * @param image as {@code docker run} names it, built from {@code deploy/docker/Dockerfile}
   */
  public PacelineContainer(String image) {
    super(DockerImageName.parse(image));
    withEnv("PACELINE_BIND", "0.0.0.0");
    withEnv("PACELINE_ALLOW_UNENCRYPTED", "true");
    withEnv("PACELINE_PROFILE", "local");
    withEnv("PACELINE_DNS", "0.0.0.0:" + DNS_PORT);
    withEnv("PACELINE_HTTP", "0.0.0.0:" + HTTP_PORT);
    withEnv("PACELINE_HTTP_ANONYMOUS", "operate");
    withExposedPorts(HTTP_PORT, DNS_PORT);
    waitingFor(Wait.forHttp("/readyz").forPort(HTTP_PORT));
  }

  /**
   * Joins other agents in the container's network. The agent is not ready until one of them has
   * responded, so start those first.
   *
   * @param seeds their network aliases, or anything else that {@code --join} accepts
   */
  public PacelineContainer withSeeds(String... seeds) {
    return withEnv("PACELINE_JOIN", String.join(",", seeds));
  }

  /**
   * Returns where the test reaches Consul's HTTP API: {@code http://HOST:PORT}.
   *
   * @throws IllegalStateException if the container is not started
   */
  public URI httpUri() {
    return URI.create("http://" + getHost() + ":" + getMappedPort(HTTP_PORT));
  }

  /**
   * Returns where the test reaches DNS <b>over TCP</b>; Testcontainers maps no UDP port. Containers
   * in the same network use port 8600 with both protocols.
   *
   * @throws IllegalStateException if the container is not started
   */
  public InetSocketAddress dnsAddress() {
    return new InetSocketAddress(getHost(), getMappedPort(DNS_PORT));
  }
}
