<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>app</groupId>
    <artifactId>consumers</artifactId>
    <version>1</version>
  </parent>
  <artifactId>spring-boot-4</artifactId>
  <description>Spring Boot 4 pins Netty 4.2, which WebFlux uses too.</description>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-dependencies</artifactId>
        <version>${spring-boot-4.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-webflux</artifactId>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>paceline</id>
      <dependencies>
        <dependency>
          <groupId>io.paceline</groupId>
          <artifactId>paceline-spring</artifactId>
        </dependency>
        <dependency>
          <groupId>io.paceline</groupId>
          <artifactId>paceline-consul-agentless</artifactId>
        </dependency>
        <dependency>
          <groupId>io.paceline</groupId>
          <artifactId>paceline-dnssd-bridge</artifactId>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
