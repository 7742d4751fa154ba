package io.twinbox.operate;

import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jolokia.server.core.http.AgentServlet;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.autoconfigure.web.server.ManagementPortType;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.boot.web.servlet.ServletRegistrationBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.core.io.Resource;
import org.springframework.http.CacheControl;
import org.springframework.http.HttpHeaders;
import org.springframework.web.servlet.config.annotation.ResourceHandlerRegistry;
import org.springframework.web.servlet.config.annotation.ViewControllerRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import org.springframework.web.servlet.resource.PathResourceResolver;
import org.springframework.web.servlet.resource.ResourceResolverChain;
import org.springframework.web.servlet.resource.TransformedResource;

/**
 * Serves the Hawtio web UI, and the Jolokia endpoint through which it reads JMX. Their own Spring
 * integrations require Spring Boot 3. This class is loaded in the context that serves {@code
 * /actuator}, which may have a separate port.
 */
@AutoConfiguration
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
class Hawtio {

  static final String PATH = "/actuator/hawtio";
  private static final String INDEX = "index.html";

  /** An empty endpoint that lets {@code management.endpoints.web.exposure} control Hawtio. */
  @WebEndpoint(id = "hawtio")
  static class Console {}

  @WebEndpoint(id = "jolokia")
  static class Jolokia {}

  /**
   * Applies the login's session settings to the web server of a separate management port. Spring
   * Boot does not pass the main server's customizers on to that server.
   */
  @Bean
  @SuppressWarnings("UnnecessaryMethodReference") // Avoids a second PersonalLogin bean.
  static WebServerFactoryCustomizer<TomcatServletWebServerFactory> loginSessions(
      PersonalLogin login) {
    return login::customize;
  }

  @Bean
  @ConditionalOnAvailableEndpoint(Jolokia.class)
  ServletRegistrationBean<AgentServlet> jolokia(
      Environment environment, ApplicationContext beans, ServerProperties server) {
    // Only the local run has this bean. A separate management port ignores server.address.
    boolean mayTrace =
        beans.containsBean("localTracing")
            && server.getAddress() != null
            && server.getAddress().isLoopbackAddress()
            && ManagementPortType.get(environment) == ManagementPortType.SAME;
    ServletRegistrationBean<AgentServlet> servlet =
        new ServletRegistrationBean<>(
            new JolokiaServlet(mayTrace), "/actuator/jolokia/*", PATH + "/jolokia/*");
    servlet.setInitParameters(
        Binder.get(environment)
            .bind("management.endpoint.jolokia.config", Bindable.mapOf(String.class, String.class))
            .orElse(Map.of()));
    return servlet;
  }

  @Bean
  @ConditionalOnAvailableEndpoint(Console.class)
  WebMvcConfigurer hawtioPages() {
    return new WebMvcConfigurer() {
      @Override
      public void addViewControllers(ViewControllerRegistry registry) {
        registry.addRedirectViewController(PATH, PATH + "/");
        registry.addViewController(PATH + "/").setViewName("forward:" + PATH + "/" + INDEX);
      }

      @Override
      public void addResourceHandlers(ResourceHandlerRegistry registry) {
        registry
            .addResourceHandler(PATH + "/static/**")
            .addResourceLocations("classpath:/hawtio-static/static/")
            .setCacheControl(CacheControl.noCache());
        registry
            .addResourceHandler(PATH + "/**")
            .addResourceLocations("classpath:/hawtio-static/")
            // Otherwise, Back after a logout opens the stored page instead of the login.
            .setCacheControl(CacheControl.noStore())
            .resourceChain(false)
            .addResolver(new IndexForPages())
            .addTransformer((request, resource, chain) ->
                INDEX.equals(resource.getFilename())
                    ? withPath(resource, request.getContextPath() + PATH)
                    : resource);
      }
    };
  }

  private static Resource withPath(Resource index, String path) throws IOException {
    String html = index.getContentAsString(StandardCharsets.UTF_8);
    return new TransformedResource(
        index, html.replace("\"/hawtio/", "\"" + path + "/").getBytes(StandardCharsets.UTF_8));
  }

  /** Serves index.html for the console's client-side routes, such as {@code /jmx}. */
  private static class IndexForPages extends PathResourceResolver {
    @Override
    protected Resource resolveResourceInternal(
        HttpServletRequest request,
        String path,
        List<? extends Resource> locations,
        ResourceResolverChain chain) {
      Resource file = super.resolveResourceInternal(request, path, locations, chain);
      String accept = request == null ? null : request.getHeader(HttpHeaders.ACCEPT);
      return file == null && accept != null && accept.contains("text/html")
          ? super.resolveResourceInternal(request, INDEX, locations, chain)
          : file;
    }
  }
}
