namespace RedisLib.Tests.Options;

public sealed class RedisConnectionStringTests
{
    [Fact]
    public void Endpoints_and_options_are_read_in_any_order()
    {
        var options = RedisConnectionString.Parse(
            RedisMode.Sentinel,
            "a:1,serviceName=mymaster, b:2 ,password=p=w,user=u,name=me,connectTimeout=250,syncTimeout=2000,abortConnect=false");

        Assert.Equal([new RedisEndpoint("a", 1), new RedisEndpoint("b", 2)], options.Endpoints);
        Assert.Equal("mymaster", options.ServiceName);
        Assert.Equal("p=w", options.Password);
        Assert.Equal("u", options.User);
        Assert.Equal("me", options.ClientName);
        Assert.Equal(TimeSpan.FromMilliseconds(250), options.ConnectTimeout);
        Assert.Equal(TimeSpan.FromSeconds(2), options.OperationTimeout);
    }

    [Theory]
    [InlineData(RedisMode.MasterReplica, "host", 6379)]
    [InlineData(RedisMode.Sentinel, "host", 26379)]
    [InlineData(RedisMode.Sentinel, "host,ssl=true", 26379)]
    [InlineData(RedisMode.Cluster, "host,ssl=true", 6380)]
    [InlineData(RedisMode.Cluster, "rediss://host", 6379)]
    [InlineData(RedisMode.Cluster, "[::1]", 6379)]
    [InlineData(RedisMode.Cluster, "[::1]:7000", 7000)]
    [InlineData(RedisMode.Cluster, "2001:db8::1", 6379)]
    public void A_missing_port_uses_the_default(RedisMode mode, string text, int port) =>
        Assert.Equal(port, RedisConnectionString.Parse(mode, text).Endpoints[0].Port);

    [Theory]
    [InlineData("host,ssl=true", "default port is 6380")]
    [InlineData("a.redis.azure.net:10000", "ssl=false")]
    [InlineData("host:6380,ssl=true", "^$")]
    public void Implied_TLS_and_an_implied_TLS_port_add_a_hint_to_errors(string text, string hint) =>
        Assert.Matches(hint, RedisConnectionString.Parse(RedisMode.Cluster, text).ImpliedTlsHint ?? "");

    [Theory]
    [InlineData("a:1,ssl=maybe", "ssl")]
    [InlineData("a:1,$GET=fetch", "$GET")]
    [InlineData("a:1,tunnel=http:proxy:8080", "tunnel")]
    [InlineData("http://a:1", "http://")]
    [InlineData("redis://a:1/3", "defaultDatabase")]
    [InlineData("a:1,defaultDatabase=3", "defaultDatabase")]
    [InlineData("a:1,proxy=Twemproxy", "proxy")]
    [InlineData("a:1,pasword=x", "pasword")]
    [InlineData("!redis.sock", "Unix socket")]
    [InlineData("a:0", "a:0")]
    [InlineData(":6379", ":6379")]
    [InlineData("a:1,connectTimeout=soon", "connectTimeout")]
    public void An_invalid_or_unsupported_option_is_rejected_with_the_setting_and_option_name(string text, string named)
    {
        var exception = Assert.Throws<RedisConfigurationException>(() =>
            RedisConnectionString.Parse(RedisMode.Cluster, text, "ConnectionStrings:cluster"));
        Assert.Equal("ConnectionStrings:cluster", exception.Setting);
        Assert.Contains(named, exception.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a:1,password=SECRET,ssl=true,sslHost=redis.example,sentinelPassword=watch")]
    [InlineData("sslHost=redis.example,ssl=true,password=SECRET,sentinelPassword=watch,a:1")]
    [InlineData("a:1,SSL=True,SslHost=redis.example,Password=SECRET,sentinelPassword=watch,tcpKeepAlive=true,$CLIENT=,$config=")]
    [InlineData("rediss://:SECRET@a:1?sslHost=redis.example&sentinelPassword=watch")]
    [InlineData("REDISS://:S%45CRET@a:1/0?sslHost=redis.example&sentinelPassword=watch")]
    public void TLS_options_and_passwords_are_parsed_in_every_format(string text)
    {
        var options = RedisConnectionString.Parse(RedisMode.Sentinel, text);

        Assert.Equal([new RedisEndpoint("a", 1)], options.Endpoints);
        Assert.Equal(new RedisTls { Host = "redis.example" }, options.Tls);
        Assert.Equal("SECRET", options.Password);
        Assert.Equal("watch", options.SentinelPassword);
    }

    [Theory]
    [InlineData("redis://host", null, null, "host:6379")]
    [InlineData("redis://user:p%2Bw@host:7000/", "user", "p+w", "host:7000")]
    [InlineData("redis://:p+w@host", null, "p+w", "host:6379")]
    [InlineData("redis://:p@s/w?d@[::1]:7000", null, "p@s/w?d", "[::1]:7000")]
    [InlineData("redis://host?password=p@w", null, "p@w", "host:6379")]
    [InlineData("redis://user:old@host?password=p@w&name=me", "user", "p@w", "host:6379")]
    [InlineData("valkey://a:1,b:2", null, null, "a:1 b:2")]
    public void URLs_are_read(string text, string? user, string? password, string endpoints)
    {
        var options = RedisConnectionString.Parse(RedisMode.Cluster, text);

        Assert.Equal(user, options.User);
        Assert.Equal(password, options.Password);
        Assert.Equal(endpoints, string.Join(' ', options.Endpoints));
        Assert.Null(options.Tls);
    }

    [Theory]
    [InlineData("a:1,password=x,b:2", "a:1 b:2")]
    [InlineData("password=x,a,b", "a:6379 b:6379")]
    public void Endpoints_can_follow_the_password(string text, string endpoints) =>
        Assert.Equal(endpoints, string.Join(' ', RedisConnectionString.Parse(RedisMode.Cluster, text).Endpoints));

    [Fact]
    public void Invalid_characters_are_removed_from_the_client_name() =>
        Assert.Equal("MyShop", RedisConnectionString.Parse(RedisMode.Cluster, "a:1,name=My Shop").ClientName);

    [Fact]
    public void Formatted_options_do_not_contain_the_password()
    {
        var options = RedisConnectionString.Parse(RedisMode.Sentinel, "a:1,password=SECRET,sentinelPassword=SECRET");
        var node = new RedisLib.Connections.NodeConnectionOptions { Endpoint = options.Endpoints[0], Password = options.Password };
        var specification = new RedisLib.Administration.TopologySpecification { Mode =
            options.Mode, DataNodes = [new(options.Endpoints[0])], Password = options.Password };

        Assert.DoesNotContain("SECRET", $"{options} {node} {specification}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a:1,password=abcd,SECRET")]
    [InlineData("a:1,password=abcd,SECRET=1")]
    [InlineData("a:1,password=abcd,SECRET:word")]
    [InlineData("a:1,password=abcd,user=u,SECRET word")]
    [InlineData("a:1,sentinelPassword=abcd,SECRET")]
    [InlineData("password=abcd,SECRET,a:1")]
    [InlineData("a:1, password = abcd,SECRET")]
    [InlineData("a:1,password:SECRET")]
    [InlineData("a:1,SECRETc2VjcmV0=")]
    [InlineData("a:1,password SECRET")]
    [InlineData("SECRET@a:1")]
    [InlineData("user:SECRET@a:1")]
    [InlineData("a:1;password=SECRET")]
    [InlineData("a:1,ssl=true;password=SECRET")]
    [InlineData("a:1,serviceName=mymaster password=SECRET")]
    [InlineData("redis://a:1,password=SECRET")]
    [InlineData("redis://:SECRET@")]
    [InlineData("redis://:SECRET@host:no")]
    [InlineData("rediss://user:SECRET@a:1/7")]
    [InlineData("redis+socket://:SECRET@/tmp/redis.sock")]
    public void Errors_do_not_contain_any_part_of_the_password(string text)
    {
        var error = Record.Exception(() => RedisConnectionString.Parse(RedisMode.Cluster, text));

        Assert.DoesNotContain("SECRET", error?.ToString() ?? "", StringComparison.Ordinal);
        Assert.True(error is RedisConfigurationException || text.EndsWith('@'));
    }
}
