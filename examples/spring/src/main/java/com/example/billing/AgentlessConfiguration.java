package com.example.billing;

import com.ecwid.consul.v1.ConsulClient;
import io.paceline.consul.ecwid.AgentlessConsul;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;

/** Lets Spring Cloud Consul 4 run without a Consul agent. */
@Configuration
class AgentlessConfiguration {
  // region bean
  @Bean
  @Primary
  ConsulClient agentlessConsul(@Value("${consul.servers}") String[] servers) {
    return AgentlessConsul.client(servers);
  }
  // endregion
}
