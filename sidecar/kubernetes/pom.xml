<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.paceline</groupId>
    <artifactId>paceline-parent</artifactId>
    <version>0.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>paceline-kubernetes</artifactId>
  <name>Paceline kubernetes</name>
  <description>Registers the annotated pods of a Kubernetes node</description>

  <properties>
    <module.name>io.paceline.kubernetes</module.name>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
    <fabric8.version>8.0.0</fabric8.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>paceline-gossip-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <!-- Optional, so that it stays out of paceline.jar. See the "image" profile. -->
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-client</artifactId>
      <version>${fabric8.version}</version>
      <optional>true</optional>
      <exclusions>
        <exclusion>
          <groupId>io.fabric8</groupId>
          <artifactId>kubernetes-httpclient-vertx-5</artifactId>
        </exclusion>
        <exclusion>
          <!-- For kubeconfig files. It needs another version of snakeyaml-engine than the client. -->
          <groupId>tools.jackson.dataformat</groupId>
          <artifactId>jackson-dataformat-yaml</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-httpclient-jdk</artifactId>
      <version>${fabric8.version}</version>
      <optional>true</optional>
      <exclusions>
        <exclusion>
          <!-- Comes transitively from kubernetes-client, so that the exclusions declared there apply. -->
          <groupId>io.fabric8</groupId>
          <artifactId>kubernetes-client-api</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- Packages the whole client for the container image. With -DskipTests, it needs -Pimage. -->
      <id>image</id>
      <activation>
        <property>
          <name>!skipTests</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-shade-plugin</artifactId>
            <executions>
              <execution>
                <id>client-jar</id>
                <phase>package</phase>
                <goals>
                  <goal>shade</goal>
                </goals>
                <configuration>
                  <outputFile>${project.build.directory}/kubernetes-client.jar</outputFile>
                  <artifactSet>
                    <!-- paceline.jar has these. -->
                    <excludes>
                      <exclude>io.paceline</exclude>
                      <exclude>io.netty</exclude>
                      <exclude>com.google.re2j</exclude>
                      <exclude>org.jspecify</exclude>
                      <exclude>org.slf4j</exclude>
                    </excludes>
                  </artifactSet>
                  <filters>
                    <filter>
                      <!-- Metadata that would collide. The NOTICE in paceline.jar covers these libraries. -->
                      <artifact>*:*</artifact>
                      <excludes>
                        <exclude>META-INF/DEPENDENCIES</exclude>
                        <exclude>META-INF/LICENSE*</exclude>
                        <exclude>META-INF/NOTICE*</exclude>
                        <exclude>META-INF/MANIFEST.MF</exclude>
                        <exclude>META-INF/jandex.idx</exclude>
                        <exclude>**/module-info.class</exclude>
                      </excludes>
                    </filter>
                  </filters>
                  <transformers>
                    <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer" />
                  </transformers>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Keeps test dependencies out of builds that use -DskipTests. -->
      <id>tests</id>
      <activation>
        <property>
          <name>!skipTests</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.paceline</groupId>
          <artifactId>paceline-test-support</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <!-- For io.paceline.testing.TestCa. -->
          <groupId>io.netty</groupId>
          <artifactId>netty-pkitesting</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
