package io.paceline.testkit;

import java.net.InetSocketAddress;
import java.net.URI;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;

/**
 * Runs the agent in Testcontainers, for applications that use the Consul HTTP API or DNS. It needs
 * {@code org.testcontainers:testcontainers} on the class path, and Docker.
 *
 * <p>{@code start()} blocks until the agent is ready, for at most a minute. The agent uses the
 * {@code local} timing profile. <b>It has no gossip key and requires no token</b>, so any client
 * that can reach the mapped ports can modify the agent's state. Every option can be set or
 * overridden with an environment variable, such as {@code withEnv("PACELINE_DC", "paris")}. Not
 * thread-safe.
 */
public final class PacelineContainer extends GenericContainer<PacelineContainer> {
  private static final int HTTP_PORT = 8500;
  private static final int DNS_PORT = 8600;

  /**
   * Configures a single-node cluster, without starting it.
   *
   * @param image the name of an image built from {@code deploy/docker/Dockerfile}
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
   * Sets the agents to join on the container's network. Start them first, because this agent is not
   * ready until one of them responds.
   *
   * @param seeds the other agents' network aliases, or anything else that {@code --join} accepts
   */
  public PacelineContainer withSeeds(String... seeds) {
    return withEnv("PACELINE_JOIN", String.join(",", seeds));
  }

  /**
   * Returns the mapped address of the Consul HTTP API: {@code http://HOST:PORT}.
   *
   * @throws IllegalStateException if the container is not started
   */
  public URI httpUri() {
    return URI.create("http://" + getHost() + ":" + getMappedPort(HTTP_PORT));
  }

  /**
   * Returns the mapped address for DNS <b>over TCP</b>; Testcontainers does not map UDP ports.
   * Containers in the same network use port 8600 with both protocols.
   *
   * @throws IllegalStateException if the container is not started
   */
  public InetSocketAddress dnsAddress() {
    return new InetSocketAddress(getHost(), getMappedPort(DNS_PORT));
  }
}
