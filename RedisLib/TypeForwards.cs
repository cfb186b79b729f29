using System.Runtime.CompilerServices;
using RedisLib.Resp;
using RedisLib.Slots;

// These types were released in RedisLib.dll. Forwarding them keeps assemblies that were compiled against it working.
[assembly: TypeForwardedTo(typeof(HashSlot))]
[assembly: TypeForwardedTo(typeof(InlineWords))]
[assembly: TypeForwardedTo(typeof(LongBuffer))]
[assembly: TypeForwardedTo(typeof(RespLimits))]
[assembly: TypeForwardedTo(typeof(RespLogReader))]
[assembly: TypeForwardedTo(typeof(RespProtocolException))]
[assembly: TypeForwardedTo(typeof(RespReader))]
[assembly: TypeForwardedTo(typeof(RespRequest))]
[assembly: TypeForwardedTo(typeof(RespRequestBuilder))]
[assembly: TypeForwardedTo(typeof(RespRequestReader))]
[assembly: TypeForwardedTo(typeof(RespSplitter))]
[assembly: TypeForwardedTo(typeof(RespType))]
[assembly: TypeForwardedTo(typeof(RespValue))]
[assembly: TypeForwardedTo(typeof(RespVersion))]
[assembly: TypeForwardedTo(typeof(RespWriter))]
