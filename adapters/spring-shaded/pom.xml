<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.paceline</groupId>
    <artifactId>paceline-parent</artifactId>
    <version>0.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>paceline-spring-shaded</artifactId>
  <name>Paceline spring-shaded</name>
  <description>paceline-spring for use with Consul or an agent, with private copies of Gson and Caffeine that Spring Boot does not detect</description>

  <properties>
    <module.name>io.paceline.spring.shaded</module.name>
  </properties>

  <dependencies>
    <dependency>
      <!-- Declared here, so that Maven prefers this path to that of the test kit, which has no exclusions. -->
      <groupId>io.paceline</groupId>
      <artifactId>paceline</artifactId>
      <exclusions>
        <exclusion>
          <groupId>io.paceline</groupId>
          <artifactId>paceline-consul-agentless</artifactId>
        </exclusion>
        <exclusion>
          <groupId>dnsjava</groupId>
          <artifactId>dnsjava</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.jmdns</groupId>
          <artifactId>jmdns</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>paceline-spring</artifactId>
      <exclusions>
        <exclusion>
          <groupId>io.paceline</groupId>
          <artifactId>paceline</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- This dependency is bundled in the shaded jar, so applications must not also get it transitively. -->
      <groupId>io.paceline</groupId>
      <artifactId>paceline-consul-agentless</artifactId>
      <optional>true</optional>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- A second build would otherwise shade the result of the first. -->
          <forceCreation>true</forceCreation>
        </configuration>
        <executions>
          <execution>
            <!-- Maven Central requires this jar even for an artifact without sources. -->
            <id>empty-javadoc</id>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <classifier>javadoc</classifier>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>shade</goal>
            </goals>
          </execution>
        </executions>
        <configuration>
          <skip>false</skip>
          <artifactSet>
            <includes>
              <include>io.paceline:paceline-consul-agentless</include>
              <include>com.google.code.gson:gson</include>
              <include>com.github.ben-manes.caffeine:caffeine</include>
            </includes>
          </artifactSet>
          <relocations>
            <relocation>
              <pattern>com.google.gson</pattern>
              <shadedPattern>io.paceline.shaded.gson</shadedPattern>
            </relocation>
            <relocation>
              <pattern>com.github.benmanes.caffeine</pattern>
              <shadedPattern>io.paceline.shaded.caffeine</shadedPattern>
            </relocation>
          </relocations>
          <filters>
            <filter>
              <artifact>io.paceline:paceline-consul-*</artifact>
              <includes>
                <include>io/**</include>
              </includes>
            </filter>
            <filter>
              <artifact>com.*:*</artifact>
              <includes>
                <include>com/**</include>
                <include>META-INF/maven/**</include>
              </includes>
            </filter>
          </filters>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
