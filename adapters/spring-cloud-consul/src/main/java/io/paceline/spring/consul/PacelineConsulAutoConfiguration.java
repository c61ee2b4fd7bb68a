package io.paceline.spring.consul;

import io.paceline.spring.PacelineAutoConfiguration;
import io.paceline.spring.PacelineLifecycle;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.consul.ConditionalOnConsulEnabled;
import org.springframework.cloud.consul.ConsulAutoConfiguration;
import org.springframework.cloud.consul.ConsulClient;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.support.RestClientAdapter;

/**
 * Replaces Spring Cloud Consul's {@link ConsulClient} with one that the application's node answers.
 * The client is thread-safe. Its key/value methods throw {@link UnsupportedOperationException}; a
 * rejected request throws Spring's {@link org.springframework.web.client.HttpStatusCodeException}.
 */
@AutoConfiguration(after = PacelineAutoConfiguration.class, before = ConsulAutoConfiguration.class)
@ConditionalOnConsulEnabled
@ConditionalOnProperty(value = "paceline.enabled", matchIfMissing = true)
@ConditionalOnBean(PacelineLifecycle.class)
public class PacelineConsulAutoConfiguration {
  /** Primary, because {@code spring.config.import=consul:} registers a client before any bean. */
  @Bean
  @Primary
  ConsulClient pacelineConsulClient(PacelineLifecycle lifecycle) {
    RestClient client =
        RestClient.builder()
            .requestFactory(new SimpleClientHttpRequestFactory()) // never reached; starts no thread
            .requestInterceptor(new EmbeddedAgent(lifecycle))
            .build();
    return ConsulAutoConfiguration.createNewConsulClient(RestClientAdapter.create(client));
  }
}
