using System.Net;
using StackExchange.Redis;

namespace RedisLib.Tests.Options;

/// <summary>
/// Compares connection string parsing with StackExchange.Redis. The tests only parse the strings and don't resolve or connect to any host.
/// </summary>
public sealed class StackExchangeStringsTests
{
    private static readonly string[] Hosts =
    [
        "localhost", "redis_1", "10.0.0.7", "[::1]", "[2001:db8::1]", "redis.azure.net", "a.redis.azure.net.example", "a.redis.azure.net",
        "a.redisenterprise.cache.azure.net", "a.redis.cache.windows.net", "A.REDIS.CACHE.WINDOWS.NET", "a.redis.cache.chinacloudapi.cn",
        "a.redis.cache.usgovcloudapi.net", "a.redis.cache.sovcloud-api.de", "a.redis.cache.sovcloud-api.fr", "a.redis.chinacloudapi.cn",
        "a.redis.usgovcloudapi.net", "a.redis.sovcloud-api.de", "a.redis.sovcloud-api.fr",
    ];

    private static readonly string[] Ports = ["", "", ":6379", ":6380", ":10000", ":06380"];
    private static readonly string[] Blanks = ["", "", "", " ", "\t", "\r\n"];
    private static readonly string[] Flags = ["true", "False", "TRUE", "yes", "No", "on", "OFF", "1", "0"];
    private static readonly string[] Times = ["1", "250", "+3000", "007", "60000"];
    private static readonly string[] Texts = ["", "x", "a=b==", "a b", "p@:/;#", "a://b", "\"q\"", "%41", "grüß"];

    private static readonly (string Name, string[] Values)[] Options =
    [
        ("ssl", Flags), ("ssl", [.. Flags, "maybe", ""]), ("abortConnect", Flags), ("allowAdmin", Flags),
        ("checkCertificateRevocation", Flags),
        ("connectTimeout", Times), ("syncTimeout", [.. Times, "0", "3s"]), ("asyncTimeout", [.. Times, "-1", "1.5"]), ("keepAlive", Times),
        ("user", Texts), ("password", Texts), ("serviceName", Texts), ("tiebreaker", Texts), ("name", ["", "shop"]),
        ("sslHost", ["", "b.example"]),
        ("defaultDatabase", ["0", "00", "+0", "first"]), ("proxy", ["None", "none", "0"]), ("version", ["7.0"]), ("$CONFIG", [""]),
    ];

    [Theory]
    [InlineData("host")]
    [InlineData("host,ssl=true")]
    [InlineData("ssl=on,::1,other:7000")]
    [InlineData("host:6380")]
    [InlineData("host,ssl=on,ssl=off")]
    [InlineData("host,sslHost=other")]
    [InlineData("shop.redis.cache.windows.net,abortConnect=false,ssl=true,password=x")]
    [InlineData("shop.redis.cache.windows.net:6380,password=c2VjcmV0=")]
    [InlineData("shop.redis.cache.windows.net")]
    [InlineData("shop.westeurope.redis.azure.net:10000")]
    [InlineData("shop.westeurope.redis.azure.net:10000,ssl=false")]
    [InlineData("host,asyncTimeout=100,syncTimeout=200")]
    [InlineData("host,,host, password = a b ,")]
    [InlineData("host,pasword=x")]
    public void Both_clients_parse_a_connection_string_the_same_way(string text) =>
        Assert.Equal(ParseWithStackExchange(text), ParseWithRedisLib(text));

    [Fact]
    public void Both_clients_parse_random_connection_strings_the_same_way()
    {
        var random = new Random(22);
        for (var i = 0; i < 5000; i++)
        {
            var endpoints = random.GetItems(Hosts, random.Next(1, 4)).DistinctBy(host => host.ToUpperInvariant())
                .Select(host => host + Any(Ports));
            var options = random.GetItems(Options, random.Next(7)).Select(option =>
                $"{Any([option.Name, option.Name.ToUpperInvariant()])}{Any(Blanks)}={Any(Blanks)}{Any(option.Values)}");
            var text = string.Join(',', endpoints.Concat(options).Select(part => Any(Blanks) + part + Any(Blanks)));

            Assert.True(
                ParseWithStackExchange(text) == ParseWithRedisLib(text),
                $"{text}\ntheirs: {ParseWithStackExchange(text)}\nours: {ParseWithRedisLib(text)}");
        }

        string Any(string[] choices) => choices[random.Next(choices.Length)];
    }

    private static string ParseWithRedisLib(string text)
    {
        try
        {
            var read = RedisConnectionString.Parse(RedisMode.MasterReplica, WithEqualDefaults(text));
            return $"{string.Join(' ', read.Endpoints.Distinct())}|{read.User}|{read.Password}|{read.ServiceName}|{read.ClientName}|"
                + $"{read.ConnectTimeout.TotalMilliseconds}|{read.OperationTimeout.TotalMilliseconds}|"
                + (read.Tls is { } tls ? $"{tls.Host} {tls.ChecksRevocation}" : "plain");
        }
        catch (RedisConfigurationException)
        {
            return "refused";
        }
    }

    private static string ParseWithStackExchange(string text)
    {
        try
        {
            var read = ConfigurationOptions.Parse(WithEqualDefaults(text));
            read.SetDefaultPorts();
            var endpoints = read.EndPoints.Select(endpoint => endpoint is DnsEndPoint name ? $"{name.Host}:{name.Port}" : $"{endpoint}");
            return $"{string.Join(' ', endpoints)}|{read.User}|{read.Password}|{read.ServiceName}|{read.ClientName}|"
                + $"{read.ConnectTimeout}|{read.AsyncTimeout}|"
                + (read.Ssl ? $"{read.SslHost} {read.CheckCertificateRevocation}" : "plain");
        }
        catch (ArgumentException)
        {
            return "refused";
        }
    }

    /// <summary>
    /// Prepends explicit values for the options whose defaults differ between the two clients. The input can override them because the last
    /// occurrence of an option wins.
    /// </summary>
    private static string WithEqualDefaults(string text) =>
        $"connectTimeout=9,syncTimeout=9,checkCertificateRevocation=false,sslHost=,{text}";
}
