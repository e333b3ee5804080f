<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.10.0</version>
  </parent>
  <artifactId>quorate-shaded</artifactId>
  <packaging>pom</packaging>
  <name>Quorate shaded</name>
  <description>Artifacts that contain their libraries under other package names, so that they fit into any application.</description>

  <modules>
    <module>client-sdk</module>
    <module>embedded</module>
  </modules>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <!-- Otherwise a second build would shade the result of the first. -->
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
          <configuration><forceCreation>true</forceCreation></configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-shade-plugin</artifactId><version>3.6.2</version>
          <configuration>
            <!-- The contained artifacts are optional dependencies, which users do not get. -->
            <createDependencyReducedPom>false</createDependencyReducedPom>
            <relocations>
              <!-- Only in the embedded cluster. It must precede the rule for its package. -->
              <relocation><pattern>com.google.protobuf.ZeroByteStringHelper</pattern><shadedPattern>io.quorate.embedded.jraft.ByteStrings</shadedPattern></relocation>
              <relocation><pattern>io.grpc</pattern><shadedPattern>io.quorate.shaded.io.grpc</shadedPattern></relocation>
              <relocation><pattern>io.perfmark</pattern><shadedPattern>io.quorate.shaded.io.perfmark</shadedPattern></relocation>
              <relocation><pattern>com.google</pattern><shadedPattern>io.quorate.shaded.com.google</shadedPattern></relocation>
              <relocation><pattern>org.pcollections</pattern><shadedPattern>io.quorate.shaded.org.pcollections</shadedPattern></relocation>
              <!-- Netty derives the names of its native libraries from its package. -->
              <relocation>
                <pattern>META-INF/native/(lib)?io_grpc_netty_shaded_</pattern>
                <shadedPattern>META-INF/native/$1io_quorate_shaded_io_grpc_netty_shaded_</shadedPattern>
                <rawString>true</rawString>
              </relocation>
            </relocations>
            <filters>
              <filter>
                <artifact>*:*</artifact>
                <excludes>
                  <exclude>**/module-info.class</exclude>
                  <exclude>**/*.proto</exclude>
                  <exclude>META-INF/native-image/**</exclude>
                  <exclude>META-INF/proguard/**</exclude>
                  <exclude>META-INF/services/reactor.*</exclude>
                </excludes>
              </filter>
            </filters>
            <transformers>
              <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
            </transformers>
          </configuration>
          <executions><execution><goals><goal>shade</goal></goals></execution></executions>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
