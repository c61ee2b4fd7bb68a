package io.paceline.quarkus;

import org.eclipse.microprofile.rest.client.RestClientBuilder;
import org.eclipse.microprofile.rest.client.spi.RestClientListener;

/** Lets each REST client call services through Paceline's chooser. Quarkus loads this class. */
public final class PacelineClientListener implements RestClientListener {
  /** Called by the service loader. */
  public PacelineClientListener() {}

  @Override
  public void onNewClient(Class<?> api, RestClientBuilder builder) {
    builder.register(
        new ChooserFilter(() -> QuarkusNode.current().services()), ChooserFilter.PRIORITY);
  }
}
