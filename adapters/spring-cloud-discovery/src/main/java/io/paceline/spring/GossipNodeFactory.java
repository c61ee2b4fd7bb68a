package io.paceline.spring;

import io.paceline.gossip.GossipNode;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.FactoryBean;

/**
 * Starts the application's node with the context. The node leaves the cluster after all beans that
 * depend on it are destroyed.
 */
final class GossipNodeFactory implements FactoryBean<GossipNode>, DisposableBean {
  private static final Logger LOG = LoggerFactory.getLogger(GossipNodeFactory.class);

  private final GossipNode node;
  private final Duration leaveTimeout;

  GossipNodeFactory(GossipNode node, Duration leaveTimeout) {
    this.node = node;
    this.leaveTimeout = leaveTimeout;
  }

  @Override
  public GossipNode getObject() {
    return node;
  }

  @Override
  public Class<?> getObjectType() {
    return GossipNode.class;
  }

  @Override
  public void destroy() {
    try {
      node.leave().get(leaveTimeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("could not broadcast the leave of {}; peers may declare it dead", node.name(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      node.close();
    }
  }
}
